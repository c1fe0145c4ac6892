using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>The kernel's routes that this program set, told apart from others by their protocol number.</summary>
public sealed class RouteTable(ICommandRunner commands, IpFamily family, ILogger log)
{
    private const string Protocol = "89";
    private readonly string _family = family == IpFamily.V4 ? "-4" : "-6";
    private readonly HashSet<Route> _refused = [];

    /// <summary>The first route that the kernel refused in the last <see cref="ApplyAsync"/>, with the reason. Null if there was none.
    /// </summary>
    public string? Refusal { get; private set; }

    public async Task<IReadOnlyList<Route>> ListAsync(CancellationToken cancellationToken)
    {
        var output = await commands.RequireAsync("ip", [_family, "-j", "route", "show", "proto", Protocol], null, cancellationToken);
        if (string.IsNullOrWhiteSpace(output)) return [];
        using var document = JsonDocument.Parse(output);
        return [.. from route in document.RootElement.EnumerateArray()
                   select new Route(route.GetProperty("dst").GetString() ?? "",
                       route.TryGetProperty("gateway", out var via) ? via.GetString() ?? "" : "", route.Text("dev") == Tunnel.Device)];
    }

    /// <summary>Carries the plan out. A route that the kernel refuses is logged once, and does not hold up the others.</summary>
    /// <returns>False if a route was refused.</returns>
    /// <exception cref="CommandException">A route cannot be removed. The rest of the plan has been carried out.</exception>
    public async Task<bool> ApplyAsync(RoutePlan plan, CancellationToken cancellationToken)
    {
        _refused.IntersectWith(plan.Replace);
        Refusal = null;
        foreach (var route in plan.Replace)
        {
            string[] via = route.UsesTunnel ? [route.Gateway, "dev", Tunnel.Device, "onlink"] : [route.Gateway];
            var result = await commands.RunAsync(
                "ip", [_family, "route", "replace", route.Destination, "via", .. via, "proto", Protocol], null, cancellationToken);
            if (result.ExitCode != 0)
                Refusal ??= $"cannot write the route to pods {route.Destination} via {route.Gateway}: {result.Error.Trim()}";
            if (result.ExitCode == 0) log.RouteSet(route.Destination, route.Gateway);
            else if (_refused.Add(route)) log.RouteRefused(route.Destination, route.Gateway, result.Error.Trim());
        }
        string? failure = null;
        foreach (var route in plan.Delete)
        {
            var result = await commands.RunAsync(
                "ip", [_family, "route", "del", route.Destination, "proto", Protocol], null, cancellationToken);
            if (result.ExitCode == 0) log.RouteRemoved(route.Destination);
            else failure ??= $"cannot remove the route to {route.Destination}: {result.Error.Trim()}";
        }
        return failure is null ? Refusal is null : throw new CommandException(failure);
    }
}
