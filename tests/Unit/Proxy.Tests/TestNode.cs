using System.Diagnostics;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Proxy.Tests;

/// <summary>A network namespace that lives as long as one test, and runs programs in it. Needs root.</summary>
internal sealed class TestNode : ICommandRunner
{
    private readonly string _name = "proxy-test-" + Guid.NewGuid().ToString("N")[..8];
    private readonly ProcessCommandRunner _machine = new();

    public async Task CreateAsync()
    {
        await _machine.RequireAsync("ip", ["netns", "add", _name], null, CancellationToken.None);
        await this.RequireAsync("ip", ["link", "set", "lo", "up"], null, CancellationToken.None);
    }

    public Task RemoveAsync() => _machine.RunAsync("ip", ["netns", "del", _name], null, CancellationToken.None);

    public Process Start(params string[] command) => Process.Start("nsenter", [$"--net=/run/netns/{_name}", .. command]);

    public Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken) =>
        _machine.RunAsync("nsenter", [$"--net=/run/netns/{_name}", program, .. arguments], input, cancellationToken);
}
