using System.CommandLine;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The options that select the API server, the namespace and the user of a verb.</summary>
public sealed class Connection
{
    private readonly Option<string?> _kubeconfig =
        new("--kubeconfig")
        {
            Description =
            "path to the kubeconfig file (default $KUBECONFIG, ~/.kube/config, or that of the local cluster)",
            HelpName = "FILE"
        };
    private readonly Option<string?> _context = new("--context")
    {
        Description = "name of the kubeconfig context to use",
        HelpName = "NAME",
    };
    private readonly Option<string?> _ns = new("--namespace", "-n") { Description = "namespace scope for this request", HelpName = "NAME" };
    private readonly Option<string?> _server = new("--server", "-s")
    {
        Description = "address and port of the Kubernetes API server",
        HelpName = "URL",
    };
    private readonly Option<string?> _token = new("--token")
    {
        Description = "bearer token for authentication to the API server",
        HelpName = "TOKEN",
    };
    private readonly Option<string?> _user = new("--as") { Description = "username to impersonate for the operation", HelpName = "USER" };
    private readonly Option<string[]> _groups =
        new("--as-group") { Description = "group to impersonate for the operation; can be repeated", HelpName = "GROUP" };
    private readonly Option<string?> _timeout =
        new("--request-timeout")
        {
            Description =
            "length of time to wait before giving up on a single server request, such as 10s (0 waits forever)",
            HelpName = "TIME"
        };

    /// <summary>Adds the options to a verb, and an action that gets a session opened with them.</summary>
    public Command Verb(Command command, Func<ApiSession, ParseResult, CancellationToken, Task<int>> act)
    {
        foreach (var option in (ReadOnlySpan<Option>)[_kubeconfig, _context, _ns, _server, _token, _user, _groups, _timeout])
            command.Options.Add(option);
        command.SetAction(async (result, cancellation) =>
        {
            await using var session = Open(result);
            return await act(session, result, cancellation);
        });
        return command;
    }

    /// <summary>The kubeconfig files in kubectl's order, then the local cluster's.</summary>
    public static string FindKubeconfig(string? option)
    {
        var home = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".kube", "config");
        var local = ClusterPaths.From(null).AdminKubeconfig;
        var candidates = new[]
        {
            option, Environment.GetEnvironmentVariable("KUBECONFIG"), File.Exists(home) ? home : null, File.Exists(local) ? local : null,
        };
        return candidates.FirstOrDefault(c => !string.IsNullOrEmpty(c))
            ?? throw new CommandException("no kubeconfig found; set KUBECONFIG, or start a cluster with `mk up`");
    }

    private ApiSession Open(ParseResult result)
    {
        var file = FindKubeconfig(result.GetValue(_kubeconfig));
        if (!File.Exists(file)) throw new CommandException($"stat {file}: no such file or directory");
        if (result.GetValue(_context) is { } wanted && !KubeconfigFile.HasContext(file, wanted))
            throw new CommandLineException($"Error in configuration: context was not found for specified context: {wanted}");
        var config = As(result, KubeConfigFile.Load(file, result.GetValue(_context)));
        var options = new KubeClientOptions { UserAgent = "mk" };
        if (result.GetValue(_timeout) is { } text && ParseTimeout(text) is { Ticks: > 0 } limit) options = options with { Timeout = limit };
        return new ApiSession(KubeClient.FromConfig(config, options),
            result.GetValue(_ns) ?? KubeconfigFile.Namespace(file, result.GetValue(_context)) ?? "default",
            result.GetValue(_ns) is not null);
    }

    private ClientConfig As(ParseResult result, ClientConfig config)
    {
        if (result.GetValue(_server) is { } address)
            config = config with
            {
                Server = Uri.TryCreate(address, UriKind.Absolute, out var uri)
                ? uri
                : throw new CommandException($"invalid server address \"{address}\"")
            };
        if (result.GetValue(_token) is { } bearer)
            config = config with { Token = bearer, TokenFile = null, ClientCertificate = null, ClientKey = null };
        if (result.GetValue(_user) is { } name)
            config = config with { ImpersonateUser = name, ImpersonateGroups = result.GetValue(_groups) ?? [] };
        return config;
    }

    /// <summary>A duration as kubectl reads it: a number without a unit is in seconds.</summary>
    private static TimeSpan ParseTimeout(string text) =>
        double.TryParse(text, System.Globalization.CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : ShortDuration.Parse(text);
}
