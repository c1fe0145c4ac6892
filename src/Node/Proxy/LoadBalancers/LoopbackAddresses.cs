using System.Text.Json;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>The addresses that this program gave the node's loopback device, told apart from others by their label. The kernel answers for
/// them on every network of the node.</summary>
public sealed class LoopbackAddresses(ICommandRunner commands)
{
    private const string Label = "lo:mk";
    private IReadOnlyList<string>? _held;
    private IReadOnlyList<string> _wanted = [];

    /// <summary>Adds and removes addresses. Costs nothing if there is nothing to do.</summary>
    /// <exception cref="CommandException">An address was refused.</exception>
    public async Task ApplyAsync(IReadOnlyList<string> wanted, CancellationToken cancellationToken)
    {
        _wanted = wanted;
        var held = _held ?? await ListAsync(cancellationToken);
        _held = null;
        // Somebody may have added it by hand.
        foreach (var address in wanted.Except(held))
            await IpAsync(["replace", address + "/32", "dev", "lo", "label", Label], cancellationToken);
        foreach (var address in held.Except(wanted)) await IpAsync(["del", address + "/32", "dev", "lo"], cancellationToken);
        _held = wanted;
    }

    /// <summary>Adds the addresses again that somebody else has removed.</summary>
    /// <exception cref="CommandException">An address was refused.</exception>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (_wanted.Count == 0) return;
        _held = null;
        await ApplyAsync(_wanted, cancellationToken);
    }

    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        var output = await commands.RequireAsync("ip", ["-4", "-j", "address", "show", "label", Label], null, cancellationToken);
        if (string.IsNullOrWhiteSpace(output)) return [];
        using var document = JsonDocument.Parse(output);
        return [.. from device in document.RootElement.EnumerateArray()
                   where device.TryGetProperty("addr_info", out _)
                   from address in device.GetProperty("addr_info").EnumerateArray()
                   where address.TryGetProperty("local", out _)
                   select address.GetProperty("local").GetString()];
    }

    private Task IpAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        commands.RequireAsync("ip", ["-4", "address", .. arguments], null, cancellationToken);
}
