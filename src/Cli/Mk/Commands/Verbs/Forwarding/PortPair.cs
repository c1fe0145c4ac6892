using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Forwarding;

/// <param name="Local">Zero for any free port.</param>
/// <param name="Remote">A port of the pod.</param>
internal readonly record struct PortPair(int Local, int Remote)
{
    /// <summary>Reads <c>PORT</c>, <c>LOCAL:PORT</c> or <c>:PORT</c>. PORT is a number or a name: of the service if there is one, and
    /// otherwise of the pod.</summary>
    /// <exception cref="CommandException">In kubectl's words.</exception>
    public static PortPair Parse(string text, Pod pod, Service? service)
    {
        var parts = text.Split(':');
        if (parts.Length > 2) throw new CommandException($"invalid port format '{text}'");
        var remote = parts[^1].Length > 0 ? parts[^1] : throw new CommandException("remote port cannot be empty");
        List<DeclaredPort> declared = service is null
            ? PortsOf(pod)
            : [.. (service.Spec?.Ports ?? []).Select(p => new DeclaredPort(p.Name, p.Port, p.Protocol))];
        var number = remote.All(char.IsAsciiDigit)
            ? Number(remote, "remote")
            : Named(declared, remote, service is null ? $"Pod '{pod.Name}'" : $"Service '{service.Name}'");
        if (number == 0) throw new CommandException("remote port must be > 0");
        var protocols = declared.Where(p => p.Number == number).Select(p => p.Protocol ?? "TCP").ToList();
        if (protocols.Contains("UDP") && !protocols.Contains("TCP"))
            throw new CommandException($"UDP protocol is not supported for {remote}");
        var local = parts[0] == remote ? number : parts[0].Length == 0 ? 0 : Number(parts[0], "local");
        return new PortPair(local, service is null ? number : Target(service, number, pod));
    }

    private static int Target(Service service, int number, Pod pod)
    {
        var port = service.Spec?.Ports?.Where(p => p.Port == number).MinBy(p => p.Protocol is not (null or "TCP"))
            ?? throw new CommandException($"Service {service.Name} does not have a service port {number}");
        if (service.Spec!.ClusterIP == "None") return number;
        return port.TargetPort switch
        {
            { Text: { } name } => Named(PortsOf(pod), name, $"Pod '{pod.Name}'"),
            { Int: > 0 and var target } => target,
            _ => number,
        };
    }

    private static List<DeclaredPort> PortsOf(Pod pod) =>
    [
        .. (pod.Spec?.Containers ?? []).Concat(pod.Spec?.InitContainers ?? []).SelectMany(c => c.Ports ?? [])
            .Select(p => new DeclaredPort(p.Name, p.ContainerPortValue, p.Protocol)),
    ];

    private static int Named(List<DeclaredPort> ports, string name, string owner) =>
        ports.Find(p => p.Name == name)?.Number ?? throw new CommandException($"{owner} does not have a named port '{name}'");

    private static int Number(string text, string side) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
        ? port
        : throw new CommandException($"error parsing {side} port '{text}': not a number up to 65535");

    private sealed record DeclaredPort(string? Name, int Number, string? Protocol);
}
