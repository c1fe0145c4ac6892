using System.Net;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>The addresses and ports that a write of a Service allocates and releases. If the write fails, the allocated ones are released;
/// if it succeeds, those that the old Service used and the new one does not.</summary>
internal sealed class ServiceAllocation(RequestContext context, string ns, string name) : IAllocation
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    private readonly ServiceClaims _claims = new(context, ns, name);
    private readonly ServiceNetwork _network = ServiceNetwork.Of(context);
    private readonly List<string> _takenIps = [];
    private readonly List<int> _takenPorts = [];
    private readonly List<string> _droppedIps = [];
    private readonly List<int> _droppedPorts = [];

    public async ValueTask FinishAsync(bool written, CancellationToken cancellationToken)
    {
        try
        {
            foreach (string ip in written ? _droppedIps : _takenIps)
                await _claims.ReleaseIpAsync(ip, cancellationToken);
            foreach (int port in written ? _droppedPorts : _takenPorts)
                await _claims.ReleasePortAsync(port, cancellationToken);
        }
        catch (StatusException)
        {
            // The client must learn what happened to the Service. The repair loop releases the rest.
        }
    }

    /// <summary>Marks everything that the Service uses for release.</summary>
    public void Drop(ServiceSpec? old)
    {
        _droppedIps.AddRange(Ips(old));
        _droppedPorts.AddRange(Ports(old));
    }

    /// <returns>The spec with address and ports filled in.</returns>
    /// <exception cref="StatusException">422: the requested address or port is in use or out of range. 500: the range is full.</exception>
    public async ValueTask<ServiceSpec> FillAsync(ServiceSpec spec, ServiceSpec? old, CancellationToken cancellationToken)
    {
        if (ServiceRules.HasTooManyPorts(context, spec))
            return spec; // validation refuses it
        ServiceSpec filled = ServiceTypes.NeedsClusterIp(spec) ? await WithIpsAsync(spec, old, cancellationToken) : spec;
        if (filled.Type is "NodePort" or "LoadBalancer")
            filled = await WithNodePortsAsync(filled, old, cancellationToken);
        if (ServiceTypes.NeedsHealthCheckPort(filled))
            filled = await WithHealthCheckPortAsync(filled, old, cancellationToken);
        _droppedIps.AddRange(Ips(old).Except(Ips(filled), StringComparer.Ordinal));
        _droppedPorts.AddRange(Ports(old).Except(Ports(filled)));
        return filled;
    }

    internal static IEnumerable<string> Ips(ServiceSpec? spec) =>
        (spec?.ClusterIPs is { Count: > 0 } all ? all : [spec?.ClusterIP ?? ""]).Where(ip => ip.Length > 0 && ip != ServiceTypes.Headless);

    /// <summary>
    /// The node ports that a Service holds. A Service of another type can name node ports too, but none of them was claimed for it.
    /// </summary>
    internal static IEnumerable<int> Ports(ServiceSpec? spec) => spec?.Type is not ("NodePort" or "LoadBalancer") ? []
        : (spec.Ports ?? []).Select(p => p.NodePort ?? 0).Append(spec.HealthCheckNodePort ?? 0).Where(p => p > 0).Distinct();

    private async ValueTask<ServiceSpec> WithIpsAsync(ServiceSpec spec, ServiceSpec? old, CancellationToken cancellationToken)
    {
        if (spec.ClusterIPs is not { Count: > 0 } named)
            spec = spec with { ClusterIPs = string.IsNullOrEmpty(spec.ClusterIP) ? null : [spec.ClusterIP] };
        else if (string.IsNullOrEmpty(spec.ClusterIP))
            spec = spec with { ClusterIP = named[0] };
        spec = ServiceFamilies.Fill(spec, old, _network.Families, name);
        if (spec.ClusterIP == ServiceTypes.Headless)
            return spec;
        List<string> ips = [];
        foreach (IpFamily family in spec.IpFamilies!.Select(IpFamily.Named).OfType<IpFamily>())
        {
            string? wanted = spec.ClusterIPs?.ElementAtOrDefault(ips.Count);
            ips.Add(string.IsNullOrEmpty(wanted) ? await ClaimAnyIpAsync(family, cancellationToken)
                : Ips(old).Contains(wanted) ? wanted
                : await ClaimIpAsync(wanted, family, cancellationToken));
        }
        bool contradicts = !string.IsNullOrEmpty(spec.ClusterIP) && spec.ClusterIP != spec.ClusterIPs![0]; // reported by validation
        return spec with { ClusterIP = contradicts ? spec.ClusterIP : ips[0], ClusterIPs = ips };
    }

    private async ValueTask<string> ClaimAnyIpAsync(IpFamily family, CancellationToken cancellationToken)
    {
        IPAddress any = await _claims.ClaimAnyIpAsync(family, cancellationToken)
            ?? throw ApiErrors.InternalError("failed to allocate a serviceIP: range is full");
        _takenIps.Add(IpFamily.Text(any));
        return IpFamily.Text(any);
    }

    /// <returns>The address in its usual form, which is the name of its claim.</returns>
    private async ValueTask<string> ClaimIpAsync(string text, IpFamily family, CancellationToken cancellationToken)
    {
        if (AddressRules.Ip(text) is not null)
            return text; // reported by validation
        var address = IPAddress.Parse(text);
        IReadOnlyList<AddressRange> ranges = await _claims.RangesAsync(family, cancellationToken);
        if (family.Normalize(text) is not { } normal || !ranges.Any(r => r.Contains(address)))
            throw Refuse(Spec.Child("clusterIPs"), new JsonArray(text),
                $"failed to allocate IP {text}: the provided IP ({text}) is not in the valid range. "
                + $"The range of valid IPs is {string.Join(", ", ranges)}");
        if (!await _claims.TryClaimIpAsync(address, cancellationToken))
            throw Refuse(Spec.Child("clusterIPs"), new JsonArray(text), $"failed to allocate IP {text}: provided IP is already allocated");
        _takenIps.Add(normal);
        return normal;
    }

    private async ValueTask<ServiceSpec> WithNodePortsAsync(ServiceSpec spec, ServiceSpec? old, CancellationToken cancellationToken)
    {
        ServicePort[] ports = [.. spec.Ports ?? []];
        var held = Ports(old).ToHashSet();
        for (int i = 0; i < ports.Length; i++)
            if (ports[i].NodePort is > 0 and var asked && held.Add(asked))
                await ClaimPortAsync(asked, Spec.Child("ports").Index(i).Child("nodePort"), cancellationToken);
        for (int i = 0; i < ports.Length && ServiceTypes.NeedsNodePorts(spec); i++)
            if (ports[i].NodePort is null or 0)
                ports[i] = ports[i] with { NodePort = Shared(ports, ports[i]) ?? await ClaimAnyPortAsync(cancellationToken) };
        return spec with { Ports = ports };
    }

    /// <summary>The node port of another protocol on the same port of the Service, which both use.</summary>
    private static int? Shared(ServicePort[] ports, ServicePort port)
    {
        HashSet<int?> used = [.. ports.Where(p => p.Protocol == port.Protocol).Select(p => p.NodePort)];
        return ports.FirstOrDefault(p => p.Port == port.Port && p.NodePort > 0 && !used.Contains(p.NodePort))?.NodePort;
    }

    private async ValueTask<ServiceSpec> WithHealthCheckPortAsync(ServiceSpec spec, ServiceSpec? old, CancellationToken cancellationToken)
    {
        if (spec.HealthCheckNodePort is null or 0)
            return spec with { HealthCheckNodePort = await ClaimAnyPortAsync(cancellationToken) };
        if (!Ports(old).Contains(spec.HealthCheckNodePort.Value))
            await ClaimPortAsync(spec.HealthCheckNodePort.Value, Spec.Child("healthCheckNodePort"), cancellationToken);
        return spec;
    }

    private async ValueTask ClaimPortAsync(int port, FieldPath path, CancellationToken cancellationToken)
    {
        if (!_network.Contains(port) && !context.DryRun) // Kubernetes checks the range only when it takes the port
            throw Refuse(path, port,
                $"provided port is not in the valid range. The range of valid ports is {_network.FirstNodePort}-{_network.LastNodePort}");
        if (!await _claims.TryClaimPortAsync(port, cancellationToken))
            throw Refuse(path, port, "provided port is already allocated");
        _takenPorts.Add(port);
    }

    private async ValueTask<int> ClaimAnyPortAsync(CancellationToken cancellationToken)
    {
        int port = await _claims.ClaimAnyPortAsync(cancellationToken)
            ?? throw ApiErrors.InternalError("failed to allocate a nodePort: range is full");
        _takenPorts.Add(port);
        return port;
    }

    private StatusException Refuse(FieldPath path, object value, string detail) =>
        ApiErrors.Invalid(new GroupKind("", "Service"), name, [FieldError.Invalid(path, value, detail)]);
}
