using System.Text.Json;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>The addresses that this program gave the node's loopback device, told apart from others by their label. The kernel answers for
/// them on every network of the node.</summary>
public sealed class LoopbackAddresses(ICommandRunner commands)
{
    private IReadOnlyList<string>? _held;
    private IReadOnlyList<string> _wanted = [];

    internal string Label { get; init; } = "lo:mk";

    /// <summary>If set, the kernel removes an address this long after it was added or renewed.</summary>
    internal int? LifetimeSeconds { get; init; }

    /// <summary>Adds and removes addresses. Costs nothing if there is nothing to do.</summary>
    /// <exception cref="CommandException">An address was refused.</exception>
    public async Task ApplyAsync(IReadOnlyList<string> wanted, CancellationToken cancellationToken)
    {
        _wanted = wanted;
        var held = _held ?? await ListAsync(cancellationToken);
        _held = null;
        // Somebody may have added it by hand.
        foreach (var address in wanted.Except(held)) await AddAsync(address, cancellationToken);
        foreach (var address in held.Except(wanted)) await IpAsync(["flush", "dev", "lo", "to", address + "/32"], cancellationToken);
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

    /// <summary>Starts the lifetime of the addresses anew, if they have one.</summary>
    internal async Task RenewAsync(CancellationToken cancellationToken)
    {
        if (LifetimeSeconds is null) return;
        foreach (var address in _wanted) await AddAsync(address, cancellationToken);
    }

    private Task AddAsync(string address, CancellationToken cancellationToken)
    {
        string[] lifetime = LifetimeSeconds is { } seconds ? ["valid_lft", $"{seconds}", "preferred_lft", $"{seconds}"] : [];
        return IpAsync(["replace", address + "/32", "dev", "lo", "label", Label, .. lifetime], cancellationToken);
    }

    private Task IpAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        commands.RequireAsync("ip", ["-4", "address", .. arguments], null, cancellationToken);
}
