using System.Net;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Console.Configuration;

/// <summary>The flags of <c>mk-console</c>.</summary>
public sealed record ConsoleOptions
{
    [Flag("kubeconfig", "Path to the kubeconfig file of the API server's client.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("bind-address", "The address to listen on. Whatever it is, browsers must use 127.0.0.1 or localhost, and the same port.")]
    public string BindAddress { get; init; } = "127.0.0.1";

    [Flag("port", "The port to listen on.")]
    public int Port { get; init; } = 8080;

    [Flag("token-file", "The file to write the token to that the address of the page must contain. There is a new one at each start.")]
    public string TokenFile { get; init; } = "";

    [Flag("mk", "The executable `mk`, which observes and changes the processes of the cluster.")]
    public string Mk { get; init; } = "";

    [Flag("state", "The state folder of the cluster.")]
    public string State { get; init; } = "";

    [Flag("logs-dir", "The folder with the logs of the processes.")]
    public string LogsDir { get; init; } = "";

    [Flag("simulated", "The nodes are simulated, so the console does not connect to their addresses.")]
    public bool Simulated { get; init; }

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    /// <summary>The first error in the options, or null.</summary>
    public string? Validate()
    {
        foreach (var (name, value) in new[]
        {
            ("kubeconfig", Kubeconfig), ("token-file", TokenFile), ("mk", Mk), ("state", State), ("logs-dir", LogsDir),
        })
            if (value.Length == 0) return $"--{name} is required";
        if (!IPAddress.TryParse(BindAddress, out _)) return "--bind-address must be an IP address";
        return Port is > 0 and <= ushort.MaxValue ? null : $"--port must be between 1 and {ushort.MaxValue}";
    }
}
