using MiniKube.Machinery.Cluster.Joining;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The HAProxy of a machine. It has a server for each slot of the <see cref="ControlPlaneList"/>, so that the agent can change
/// them while it runs. Pure.</summary>
public static class MachineBalancer
{
    public static string Socket(ClusterPaths paths) => Path.Combine(paths.Run, "haproxy.sock");

    public static string Config(ControlPlaneList list, ClusterPaths paths) => LoadBalancerProcess.Config(
        [$"stats socket {Installation.Quote(Socket(paths))} mode 600 level admin"], [$"127.0.0.1:{MachineSpec.BalancerPort}"],
        [.. list.Slots.Select(slot =>
            $"{slot?.Address ?? "127.0.0.1"}:{ClusterNetwork.LoadBalancerPort}{(slot is null ? " disabled" : "")}")]);

    /// <summary>The commands that give a running HAProxy these servers. They change nothing for those that it has.</summary>
    public static IEnumerable<string> Commands(ControlPlaneList list) =>
        from slot in list.Slots.Index()
        let name = $"apiserver-{slot.Index + 1}"
        from backend in (string[])["with-store", name, "apiservers"]
        from command in slot.Item is { } machine
            ? [$"set server {backend}/{name} addr {machine.Address}", $"set server {backend}/{name} state ready"]
            : (string[])[$"set server {backend}/{name} state maint", $"shutdown sessions server {backend}/{name}"]
        select command;
}
