using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Node.Proxy.Repairs;

/// <summary>Restores what is set up only once: kernel settings, and the routes and host ports that CNI plugins give a new pod. Unlike
/// Kubernetes, it does not take a new pod to get them back. It does not need the API server.</summary>
/// <param name="results">The folder in which the container runtime keeps the results of CNI.</param>
internal sealed class NodeRepairs(ProxyOptions options, string results, ICommandRunner commands, TimeProvider time, ILogger log)
{
    private readonly HostPorts _hostPorts = new(commands, log);

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await TryAsync(RepairPodsAsync(cancellationToken));
            await Task.Delay(options.IptablesSyncPeriod, time, cancellationToken);
            // The settings that the kernel refuses were logged at the start.
            _ = KernelSettings.Apply(options);
        }
    }

    internal async Task RepairPodsAsync(CancellationToken cancellationToken)
    {
        var pods = PodAttachment.ReadAll(results);
        var links = (await commands.ListAsync("ip", ["address", "show"], cancellationToken)).ToLookup(link => link.Text("ifname"));
        // A result can be from before a reboot, or belong to another node on this machine.
        pods.RemoveAll(pod => !pod.Links.All(links.Contains));
        await TryAsync(_hostPorts.RemoveEndedAsync(pods, cancellationToken));
        if (pods.Count == 0) return;
        var routes = (await commands.ListAsync("ip", ["route", "show", "table", "all"], cancellationToken))
            .Select(route => (route.Text("dst"), route.Text("dev"))).ToHashSet();
        foreach (var pod in pods.Where(p => p.IsPointToPoint))
            await TryAsync(RepairLinkAsync(pod, links[pod.Links[0]].First(), routes, cancellationToken));
        foreach (var pod in await _hostPorts.FindDamagedAsync(pods, cancellationToken))
            await TryAsync(_hostPorts.RestoreAsync(pod, cancellationToken));
    }

    /// <summary>The node's end of the link has the address of the pod's gateway, and a route to the pod.</summary>
    private async Task RepairLinkAsync(PodAttachment pod, JsonElement link, HashSet<(string To, string Device)> routes,
        CancellationToken cancellationToken)
    {
        var (device, own) = (pod.Links[0], link.Items("addr_info").ConvertAll(entry => entry.Text("local")));
        foreach (var (address, gateway) in pod.Addresses.Where(a => !own.Contains(a.Gateway) || !routes.Contains((a.Pod, device))))
        {
            await commands.RequireAsync("ip", ["-batch", "-"], $"""
                link set {device} up
                address replace {gateway} dev {device}
                route replace {address} dev {device}
                """, cancellationToken);
            log.PodRepaired("route", address);
        }
    }

    /// <summary>A repair that fails does not hold up the others.</summary>
    private async Task TryAsync(Task repair)
    {
        try
        {
            await repair;
        }
        catch (Exception e) when (e is CommandException or IOException or UnauthorizedAccessException)
        {
            log.PodNetworkFailed(e.Message);
        }
    }
}
