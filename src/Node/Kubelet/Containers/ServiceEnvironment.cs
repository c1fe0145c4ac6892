using System.Globalization;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>The environment variables by which a container finds Services: those of its namespace, if links are enabled,
/// and always the API server's own.</summary>
public static class ServiceEnvironment
{
    private const string MasterNamespace = "default";
    private static readonly string[] MasterServices = ["kubernetes"];

    /// <exception cref="ContainerConfigException">The size of the variables exceeds the limit.</exception>
    public static IReadOnlyDictionary<string, string> Build(IEnumerable<Service> services, string podNamespace, bool enableLinks,
        int limit = EnvironmentBuilder.MaxSize)
    {
        var chosen = new Dictionary<string, Service>(StringComparer.Ordinal);
        foreach (var service in services.Where(HasClusterIp).OrderBy(s => s.Namespace == podNamespace ? 1 : 0))
        {
            var isMaster = service.Namespace == MasterNamespace && MasterServices.Contains(service.Name);
            if (isMaster || (enableLinks && service.Namespace == podNamespace)) chosen[service.Name] = service;
        }
        var env = new Dictionary<string, string>(StringComparer.Ordinal);
        var size = 0;
        foreach (var (name, value) in chosen.Values.OrderBy(s => s.Name, StringComparer.Ordinal).SelectMany(Variables))
        {
            size += EnvironmentBuilder.SizeOf(name, value);
            if (size > limit)
                throw new ContainerConfigException(
                    EnvironmentBuilder.Size.Refuse($"the variables of Services exceed {limit} bytes; set enableServiceLinks to false"));
            env[name] = value;
        }
        return env;
    }

    private static bool HasClusterIp(Service service) => service.Spec?.ClusterIP is { Length: > 0 } ip && ip != "None";

    private static IEnumerable<(string Name, string Value)> Variables(Service service)
    {
        var ports = service.Spec?.Ports ?? [];
        if (ports.Count == 0) yield break;
        var prefix = Prefix(service.Name);
        var ip = service.Spec!.ClusterIP!;
        yield return (prefix + "_SERVICE_HOST", ip);
        yield return (prefix + "_SERVICE_PORT", Number(ports[0].Port));
        foreach (var port in ports.Where(p => !string.IsNullOrEmpty(p.Name)))
            yield return (prefix + "_SERVICE_PORT_" + Prefix(port.Name!), Number(port.Port));
        for (var i = 0; i < ports.Count; i++)
        {
            var protocol = (ports[i].Protocol is { Length: > 0 } p ? p : "TCP").ToUpperInvariant();
            var url = $"{protocol.ToLowerInvariant()}://{IpFamily.WithPort(ip, ports[i].Port)}";
            if (i == 0) yield return (prefix + "_PORT", url);
            var portPrefix = $"{prefix}_PORT_{Number(ports[i].Port)}_{protocol}";
            yield return (portPrefix, url);
            yield return (portPrefix + "_PROTO", protocol.ToLowerInvariant());
            yield return (portPrefix + "_PORT", Number(ports[i].Port));
            yield return (portPrefix + "_ADDR", ip);
        }
    }

    private static string Prefix(string name) => name.ToUpperInvariant().Replace('-', '_');

    private static string Number(int port) => port.ToString(CultureInfo.InvariantCulture);
}
