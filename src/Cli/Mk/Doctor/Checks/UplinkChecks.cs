using System.Net;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Checkups;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether each machine is connected to its network, and through it to the outside.</summary>
internal static class UplinkChecks
{
    /// <summary>Only this machine can report that. From here, all other machines then seem to be lost.</summary>
    public static IEnumerable<Finding> LinkIsUp(Facts facts)
    {
        if (facts.Checkups.GetValueOrDefault(facts.OwnName)?.Uplink is not { DownDevice: { } device } uplink) yield break;

        var route = RestoreRoute(uplink) is { } command ? $" && {command}" : "";
        yield return new Finding($"the network device {device} of {facts.OwnName} is down",
            "This machine is cut off, so it cannot tell how the other machines are.",
            $"sudo ip link set {Installation.Quote(device)} up{route}; if it stays down, check its cable");
    }

    /// <summary>A machine that has never had a default route is meant to run without one.</summary>
    public static IEnumerable<Finding> HaveDefaultRoutes(Facts facts) =>
        from machine in facts.Checkups
        let command = RestoreRoute(machine.Value?.Uplink)
        where command is not null
        select new Finding($"{machine.Key} has lost its default route", "Its pods cannot reach other networks, and it cannot pull images.",
            $"{facts.On(machine.Key)}{command}; then correct the machine's network settings, so that the route stays").At(machine.Key);

    /// <summary>Null unless the machine has had a default route, and has none now.</summary>
    private static string? RestoreRoute(UplinkReport? uplink) =>
        uplink is { HasRoute: false } && IPAddress.TryParse(uplink.LastGateway, out var gateway)
            ? $"sudo ip route replace default via {gateway}"
            : null;
}
