using System.CommandLine;
using System.CommandLine.Parsing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Kubeconfigs;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;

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
    private readonly Option<bool> _insecure =
        new("--insecure-skip-tls-verify") { Description = "do not check the server's certificate, which makes the connection insecure" };
    private readonly Option<int> _verbosity =
        new("--v", "-v") { Description = "log requests: 6 prints one line each, 7 adds headers, and 8 bodies", HelpName = "LEVEL" };

    // These are rarely used, and would fill the help of every verb. docs/reference/manifests-and-kubeconfig.md lists them.
    private readonly Option<string?> _clusterName = new("--cluster") { Hidden = true };
    private readonly Option<string?> _userName = new("--user") { Hidden = true };
    private readonly Option<string?> _uid = new("--as-uid") { Hidden = true };
    private readonly Option<string?> _authority = new("--certificate-authority") { Hidden = true };
    private readonly Option<string?> _certificate = new("--client-certificate") { Hidden = true };
    private readonly Option<string?> _key = new("--client-key") { Hidden = true };
    private readonly Option<string?> _serverName = new("--tls-server-name") { Hidden = true };
    private readonly Option<string?> _proxy = new("--proxy-url") { Hidden = true };
    private readonly Option<string?> _username = new("--username") { Hidden = true };
    private readonly Option<string?> _password = new("--password") { Hidden = true };

    /// <summary>Adds the options to a verb, and an action that gets a session opened with them.</summary>
    public Command Verb(Command command, Func<ApiSession, ParseResult, CancellationToken, Task<int>> act)
    {
        Option[] options =
        [
            _kubeconfig, _context, _ns, _server, _token, _user, _groups, _timeout, _insecure, _verbosity,
            _clusterName, _userName, _uid, _authority, _certificate, _key, _serverName, _proxy, _username, _password,
        ];

        // A verb's own option takes precedence, such as --user of `create rolebinding`.
        foreach (var option in options.ExceptBy(command.Options.Select(own => own.Name), o => o.Name)) command.Options.Add(option);
        command.SetAction(async (result, cancellation) =>
        {
            await using var session = Open(result);
            return await act(session, result, cancellation);
        });
        return command;
    }

    /// <summary>The kubeconfig files in the form of KUBECONFIG. To connect with them, use <see cref="Open(string?)"/>.</summary>
    /// <exception cref="CommandException">None is named, and there is no default file.</exception>
    public static string FindKubeconfig(string? option)
    {
        var paths = KubeconfigSet.Paths(option);
        return string.IsNullOrEmpty(option + Environment.GetEnvironmentVariable("KUBECONFIG")) && !File.Exists(paths[0])
            ? throw new CommandException(KubeconfigSet.NoneFound)
            : string.Join(Path.PathSeparator, paths);
    }

    /// <summary>A session with the current context, for a command that has no other option than <c>--kubeconfig</c>.</summary>
    public static ApiSession Open(string? kubeconfig) =>
        Open(kubeconfig, new ConnectionChoice(), ns: null, timeout: null, verbosity: 0);

    internal static ApiSession Open(string? kubeconfig, string? context) =>
        Open(kubeconfig, new ConnectionChoice { Context = context }, ns: null, timeout: null, verbosity: 0);

    private ApiSession Open(ParseResult result)
    {
        string? Given(Option<string?> option) => result.GetValue(option) is { Length: > 0 } text ? text : null;
        var choice = new ConnectionChoice
        {
            Context = Given(_context),
            ClusterName = Given(_clusterName),
            UserName = Given(_userName),
            IsInputTaken = result.CommandResult.Children.OfType<OptionResult>().Where(flag => flag.Option.Name == "--filename")
                .SelectMany(flag => flag.Tokens).Any(token => token.Value.Split(',').Contains("-"))
                || (result.CommandResult.Command.Name == "env" && result.Tokens.Any(token => token.Value == "-")),
            Cluster = new KubeConfigCluster
            {
                Server = Given(_server),
                TlsServerName = Given(_serverName),
                ProxyUrl = Given(_proxy),
                CertificateAuthority = Given(_authority),
                InsecureSkipTlsVerify = result.GetValue(_insecure),
            },
            User = new KubeConfigUser
            {
                Token = Given(_token),
                ClientCertificate = Given(_certificate),
                ClientKey = Given(_key),
                Username = Given(_username),
                Password = Given(_password),
                AsUser = Given(_user),
                AsUid = Given(_uid),
                AsGroups = result.GetValue(_groups),
            },
        };
        return Open(Given(_kubeconfig), choice, Given(_ns), Given(_timeout), result.GetValue(_verbosity));
    }

    private static ApiSession Open(string? kubeconfig, ConnectionChoice choice, string? ns, string? timeout, int verbosity)
    {
        var files = new KubeconfigSet(KubeconfigSet.Paths(kubeconfig));
        if (files.IsMissing && kubeconfig is not null) throw new CommandException($"stat {kubeconfig}: no such file or directory");
        var isInPod = files.IsMissing && choice is { Context: null, Cluster.Server: null }
            && Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is { Length: > 0 } && Directory.Exists(InClusterConfig.Folder);
        var config = isInPod ? choice.ResolveInCluster() : choice.Resolve(files, TimeProvider.System);
        var options = new KubeClientOptions { UserAgent = "mk" }.LikeKubectl();
        var limit = timeout is null ? TimeSpan.Zero : ParseTimeout(timeout);
        if (limit > TimeSpan.Zero) options = options with { Timeout = limit };
        if (verbosity >= RequestLog.LowestLevel)
            options = options with { Intercept = connections => new RequestLog(verbosity, TimeProvider.System, connections) };
        return new ApiSession(KubeClient.FromConfig(config, options), ns ?? config.Namespace, ns is not null) { StreamTimeout = limit };
    }

    /// <summary>A duration as kubectl reads it: a number without a unit is in seconds.</summary>
    /// <returns>Zero if there is no limit.</returns>
    private static TimeSpan ParseTimeout(string text) =>
        (DurationOption.TryParse(text) ?? (text is [.., >= '0' and <= '9'] ? DurationOption.TryParse(text + "s") : null)) switch
        {
            null => throw new CommandException(
                "Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a corresponding time unit (e.g. 1s | 2m | 3h)"),
            { Ticks: > 0 } span when span < DurationOption.MaxLimit => span,
            _ => TimeSpan.Zero,
        };
}
