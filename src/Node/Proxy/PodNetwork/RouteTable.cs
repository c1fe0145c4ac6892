using System.Text.Json;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>The kernel's routes that this program set, told apart from others by their protocol number.</summary>
public sealed class RouteTable(ICommandRunner commands, IpFamily family)
{
    private const string Protocol = "89";
    private readonly string _family = family == IpFamily.V4 ? "-4" : "-6";

    public async Task<IReadOnlyList<Route>> ListAsync(CancellationToken cancellationToken)
    {
        var output = await commands.RequireAsync("ip", [_family, "-j", "route", "show", "proto", Protocol], null, cancellationToken);
        if (string.IsNullOrWhiteSpace(output)) return [];
        using var document = JsonDocument.Parse(output);
        return [.. from route in document.RootElement.EnumerateArray()
                   select new Route(route.GetProperty("dst").GetString() ?? "",
                       route.TryGetProperty("gateway", out var via) ? via.GetString() ?? "" : "")];
    }

    /// <summary>Carries the plan out as far as it goes.</summary>
    /// <exception cref="CommandException">At least one route was refused; all others were tried.</exception>
    public async Task ApplyAsync(RoutePlan plan, CancellationToken cancellationToken)
    {
        var failures = new List<string>();
        foreach (var route in plan.Replace)
            await TryAsync([_family, "route", "replace", route.Destination, "via", route.Gateway, "proto", Protocol]);
        foreach (var route in plan.Delete) await TryAsync([_family, "route", "del", route.Destination, "proto", Protocol]);
        if (failures.Count > 0) throw new CommandException(string.Join("; ", failures));

        async Task TryAsync(IReadOnlyList<string> arguments)
        {
            var result = await commands.RunAsync("ip", arguments, null, cancellationToken);
            if (result.ExitCode != 0) failures.Add($"ip {string.Join(' ', arguments)}: {result.Error.Trim()}");
        }
    }
}
