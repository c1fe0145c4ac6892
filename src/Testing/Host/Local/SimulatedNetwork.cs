using System.Net;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Protocol;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Local;

/// <summary>Leads the API server's connections to local programs and their answers, and refuses all others to simulated pods, simulated
/// nodes and cluster IPs. These addresses are made up, and may belong to real machines in the user's network.</summary>
internal sealed class SimulatedNetwork(CachedObjects objects, LocalSessions sessions, SimulatorControl simulator) : IPodNetwork
{
    /// <summary>The address names the Service and not the session, so it stays valid when one session follows another.</summary>
    public DnsEndPoint? Locate(Service service, ServicePort port) =>
        RouteOf(service, port.Port) is not null
        || sessions.All.Any(session => session.Answers.Find(AnswerRule.OfService, service.Namespace, service.Name, port.Port) is not null)
            ? new DnsEndPoint($"{service.Name}.{service.Namespace}.svc.invalid", port.Port)
            : null;

    public async ValueTask<Stream?> ConnectAsync(DnsEndPoint endpoint, CancellationToken cancellationToken)
    {
        if (endpoint.Host.Split('.') is [var name, var ns, "svc", "invalid"])
        {
            var located = await objects.FindAsync<Service>("services", ns, name, cancellationToken)
                ?? throw ApiErrors.ServiceUnavailable($"service \"{name}\" not found");
            return await ConnectToServiceAsync(located, endpoint.Port, cancellationToken);
        }

        if (!IPAddress.TryParse(endpoint.Host, out var address) || IPAddress.IsLoopback(address)) return null;
        var services = (await objects.ListAsync("", "services", cancellationToken)).Select(stored => stored.As<Service>());
        return services.FirstOrDefault(s => s.Spec?.ClusterIPs?.Contains(address.ToString(), StringComparer.Ordinal) == true) is { } service
            ? await ConnectToServiceAsync(service, endpoint.Port, cancellationToken)
            : await ConnectToPodAsync(address, endpoint.Port, cancellationToken);
    }

    private async Task<Stream> ConnectToServiceAsync(Service service, int port, CancellationToken cancellationToken) =>
        RouteOf(service, port) is { } route
            ? await route.Session.ConnectAsync(route.Port, cancellationToken)
            : await ConnectToAnswerAsync((map, answers) => map.AnswerFor(service, port, answers), cancellationToken)
                ?? throw ApiErrors.ServiceUnavailable($"the pods of service \"{service.Name}\" are simulated and run no containers; "
                    + "to run a program in their place, use mk local");

    /// <returns>Null if no session has an answer.</returns>
    private async Task<Stream?> ConnectToAnswerAsync(Func<CallMap, Answers, int?> find, CancellationToken cancellationToken)
    {
        foreach (var session in sessions.All.Where(session => !session.Answers.IsEmpty))
        {
            if (find(await objects.CallMapAsync(cancellationToken), session.Answers) is not { } port) continue;
            session.Answers.RecordCall(port);
            return await session.ConnectToAnswerAsync(port, cancellationToken);
        }

        return null;
    }

    private async Task<Stream?> ConnectToPodAsync(IPAddress address, int port, CancellationToken cancellationToken)
    {
        var text = address.ToString();
        var nodes = await objects.SnapshotAsync("", "nodes", cancellationToken);
        List<Pod> pods =
        [
            .. (await objects.ListAsync("", "pods", cancellationToken))
                .Where(stored => stored.Fields.Contains(text, StringComparer.Ordinal))
                .Select(stored => stored.As<Pod>()).Where(pod => pod.Status?.PodIP == text && !pod.IsTerminal),
        ];
        if (sessions.All.FirstOrDefault(s => pods.Exists(s.Workload.Owns)) is { } session)
            return await session.ConnectAsync(port, cancellationToken);
        if (pods.Find(pod => pod.Spec?.NodeName is { Length: > 0 } node && IsSimulated(node)) is { } simulated)
        {
            return await ConnectToAnswerAsync((map, answers) => map.AnswerFor(simulated, port, answers), cancellationToken)
                ?? throw ApiErrors.ServiceUnavailable(await ExplainAsync(simulated, cancellationToken));
        }

        return nodes.Readable.Range().Any(node => IsSimulated(node.Name) && Has(node.As<KubeNode>(), address))
            ? throw ApiErrors.ServiceUnavailable($"{text} belongs to a simulated node, which runs no containers")
            : null;

        // Pods outlive a deleted node for a while.
        bool IsSimulated(string name) =>
            nodes.Find("", name)?.Labels.ContainsKey(SimulatorKeys.Pool) ?? simulator.Ready.IsCompleted;
    }

    /// <summary>If a Service selects several workloads, one that declares the port is preferred.</summary>
    private Route? RouteOf(Service service, int port) => sessions.All
        .Select(session => session.TargetOf(service, port) is { } target ? new Route(session, target) : null).OfType<Route>()
        .MinBy(route => route.Session.OwnerOf(route.Port) is null);

    private static bool Has(KubeNode node, IPAddress address) => node.Status?.Addresses?.Any(a => a.Address == address.ToString()) == true
        || node.Spec?.PodCIDRs?.Any(cidr => IPNetwork.TryParse(cidr, out var range) && range.Contains(address)) == true;

    /// <summary>The message is the same for all pods of a workload, because it is stored in the status of an APIService.</summary>
    private async Task<string> ExplainAsync(Pod pod, CancellationToken cancellationToken)
    {
        var owners = await objects.WorkloadsAsync(WorkloadKind.All.Where(kind => kind != WorkloadKind.Pod), cancellationToken);
        var owner = owners.FirstOrDefault(workload => workload.Owns(pod));
        var name = owner?.ToString() ?? $"pod/{pod.Name}";
        return $"{(owner is null ? name : $"the pod of {name}")} is simulated and runs no containers; "
            + $"to run a program in its place, use: mk local {name} -n {pod.Namespace} -- PROGRAM";
    }

    private sealed record Route(LocalSession Session, int Port);
}
