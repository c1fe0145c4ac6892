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

    public async Task<IReadOnlyList<Route>> ListAsync(CancellationToken cancellationToken)
    {
        var output = await commands.RequireAsync("ip", [_family, "-j", "route", "show", "proto", Protocol], null, cancellationToken);
        if (string.IsNullOrWhiteSpace(output)) return [];
        using var document = JsonDocument.Parse(output);
        return [.. from route in document.RootElement.EnumerateArray()
                   select new Route(route.GetProperty("dst").GetString() ?? "",
                       route.TryGetProperty("gateway", out var via) ? via.GetString() ?? "" : "")];
    }

    /// <summary>Carries the plan out. A node can report any address, so a route that the kernel refuses is only logged, once.</summary>
    /// <returns>False if a route was refused.</returns>
    /// <exception cref="CommandException">A route cannot be removed. The rest of the plan has been carried out.</exception>
    public async Task<bool> ApplyAsync(RoutePlan plan, CancellationToken cancellationToken)
    {
        _refused.IntersectWith(plan.Replace);
        var isComplete = true;
        foreach (var route in plan.Replace)
        {
            var result = await commands.RunAsync(
                "ip", [_family, "route", "replace", route.Destination, "via", route.Gateway, "proto", Protocol], null, cancellationToken);
            isComplete &= result.ExitCode == 0;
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
        return failure is null ? isComplete : throw new CommandException(failure);
    }
}
