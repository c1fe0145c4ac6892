using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Proxy.Tests;

/// <summary>A network namespace that lives as long as one test, and runs programs in it. Needs root.</summary>
internal sealed partial class TestNode : ICommandRunner
{
    private readonly ProcessCommandRunner _machine = new();

    public string Name { get; } = "proxy-test-" + Guid.NewGuid().ToString("N")[..8];

    public async Task CreateAsync()
    {
        await _machine.RequireAsync("ip", ["netns", "add", Name], null, CancellationToken.None);
        await this.RequireAsync("ip", ["link", "set", "lo", "up"], null, CancellationToken.None);
    }

    /// <summary>Links a pod to this node. Its addresses are the prefixes followed by its number, and it can send to number 9.</summary>
    public async Task ConnectPodAsync(TestNode pod, int number, string v4, string v6)
    {
        await this.RequireAsync("ip", ["-batch", "-"], $"""
            link add veth{number} address 02:00:00:00:00:01 up type veth peer name eth0 netns {pod.Name}
            route add {v4}{number} dev veth{number}
            route add {v6}{number} dev veth{number}
            """, default);
        await pod.RequireAsync("ip", ["-batch", "-"], $"""
            link set eth0 up
            address add {v4}{number}/24 dev eth0
            address add {v6}{number}/64 dev eth0 nodad
            neighbor add {v4}9 lladdr 02:00:00:00:00:01 dev eth0
            neighbor add {v6}9 lladdr 02:00:00:00:00:01 dev eth0
            """, default);
    }

    public Task RemoveAsync() => _machine.RunAsync("ip", ["netns", "del", Name], null, CancellationToken.None);

    public Process Start(params string[] command) => Process.Start("nsenter", [$"--net=/run/netns/{Name}", .. command]);

    public Process StartProgram(string program, IReadOnlyList<string> arguments) =>
        ProcessCommandRunner.Start("nsenter", [$"--net=/run/netns/{Name}", program, .. arguments]);

    public Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken) =>
        _machine.RunAsync("nsenter", [$"--net=/run/netns/{Name}", program, .. arguments], input, cancellationToken);

    /// <summary>Opens a socket that sends whole IP packets.</summary>
    public Task<Socket> OpenRawSocketAsync(AddressFamily family) => OpenSocketAsync(family, SocketType.Raw, ProtocolType.Raw);

    public Task<Socket> OpenSocketAsync(AddressFamily family, SocketType type, ProtocolType protocol = default) =>
        CallAsync(() => new Socket(family, type, protocol));

    /// <summary>Calls the function on a thread of its own, which enters the namespace.</summary>
    public Task<T> CallAsync<T>(Func<T> function) =>
        Task.Factory.StartNew(() =>
        {
            using var network = File.OpenHandle($"/run/netns/{Name}");
            Assert.Equal(0, EnterNamespace(network, 0));
            return function();
        }, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    [LibraryImport("libc", EntryPoint = "setns")]
    private static partial int EnterNamespace(SafeHandle file, int type);
}
