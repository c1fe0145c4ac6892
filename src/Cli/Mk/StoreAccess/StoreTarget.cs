using System.CommandLine;
using System.Security.Authentication;
using System.Security.Cryptography;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>A member of a store.</summary>
public sealed record StoreEndpoint(string Name, string Url);

/// <summary>
/// The store that a command uses: that of the local cluster with its certificates, or with <c>--endpoints</c> any other, including etcd.
/// </summary>
public sealed class StoreTarget
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly SslClientAuthentication? _tls;
    private TimeSpan _dialTimeout = CallTimeout;

    private StoreTarget(ClusterPaths paths, IReadOnlyList<StoreEndpoint> members, SslClientAuthentication? tls) =>
        (Paths, Members, _tls) = (paths, members, tls);

    /// <summary>The user as NAME:PASSWORD; null to authenticate by the client certificate, or not at all.</summary>
    public string? User { get; private init; }

    public ClusterPaths Paths { get; }

    public IReadOnlyList<StoreEndpoint> Members { get; }

    private TimeSpan ConnectTimeout => _dialTimeout / 5;

    /// <summary>The first handshake of a process also loads the TLS library, which takes seconds on a busy machine.</summary>
    private TimeSpan HandshakeTimeout => _dialTimeout / 2;

    /// <summary>Adds the options to a command and gives it its action.</summary>
    public static Command Bind(Command command, Func<StoreTarget, ParseResult, CancellationToken, Task<int>> act)
    {
        var state = StateOption.Create();
        var endpoints = new Option<string[]>("--endpoints")
        {
            Description = "comma separated client URLs of another store",
            AllowMultipleArgumentsPerToken = false,
            HelpName = "URLS",
        };
        var authority = new Option<string?>("--cacert")
        {
            Description = "CA bundle to verify the certificates of the members",
            HelpName = "FILE",
        };
        var certificate = new Option<string?>("--cert") { Description = "client certificate file", HelpName = "FILE" };
        var key = new Option<string?>("--key") { Description = "private key file of the client certificate", HelpName = "FILE" };
        var user = new Option<string?>(
            "--user")
        {
            Description = "username[:password] for authentication; the password can also be set in MK_STORE_PASSWORD",
            HelpName = "NAME:PASSWORD",
        };
        var dial = new TimeoutOption("a member to respond", CallTimeout, "--dial-timeout");
        foreach (var option in new Option[] { state, endpoints, authority, certificate, key, user, dial }) command.Options.Add(option);
        command.AllowsOneOf(endpoints, state);
        command.SetAction(async (arguments, cancellationToken) =>
        {
            var paths = ClusterPaths.From(arguments.GetValue(state));
            var given = arguments.GetValue(endpoints)?.SelectMany(e => e.Split(',', StringSplitOptions.RemoveEmptyEntries)).ToList() ?? [];
            var target = given.Count > 0
                ? new StoreTarget(paths, [.. given.Select(e => new StoreEndpoint(e, Url(e)))],
                    SslClientAuthentication.From(arguments.GetValue(authority), arguments.GetValue(certificate), arguments.GetValue(key)))
                {
                    User = arguments.GetValue(user),
                }
                : await LocalAsync(arguments.Kinds, paths, arguments.GetValue(user), cancellationToken);
            target._dialTimeout = dial.Read(arguments);
            try
            {
                return await act(target, arguments, cancellationToken);
            }
            catch (RpcException) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException(cancellationToken);
            }
            catch (RpcException e)
            {
                throw new CommandException(e.Status.Detail);
            }
        });
        return command;
    }

    /// <summary>A connection to a member.</summary>
    public Task<StoreSession> OpenAsync(StoreEndpoint member, CancellationToken cancellationToken) =>
        StoreSession.OpenAsync(Channel(member), User, cancellationToken);

    private GrpcChannel Channel(StoreEndpoint member) => GrpcChannels.Open(member.Url, new ChannelSettings
    {
        Tls = _tls?.Options,
        ConnectTimeout = ConnectTimeout,
        HandshakeAllowance = HandshakeTimeout,
        MaxReceiveMessageSize = null,
    });

    /// <summary>An HTTP client for what a member offers besides etcd's protocol. The caller disposes it.</summary>
    public HttpClient OpenHttp(StoreEndpoint member)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = ConnectTimeout,
            UseProxy = false,
            ConnectCallback = HttpConnections.ConnectAsync,
        };
        if (_tls is not null) handler.SslOptions = _tls.Options;
        return new HttpClient(handler) { BaseAddress = new Uri(member.Url), Timeout = _dialTimeout };
    }

    /// <summary>Calls a member. Returns null if it does not respond.</summary>
    /// <exception cref="RpcException">The member refused the user or the request, as all others would.</exception>
    public async Task<T?> TryAskAsync<T>(StoreEndpoint member, Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> ask,
        CancellationToken cancellationToken)
        where T : class => (await AskAsync(member, ask, cancellationToken)).Response;

    private async Task<(T? Response, string Failure)> AskAsync<T>(StoreEndpoint member,
        Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> ask, CancellationToken cancellationToken)
        where T : class
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(_dialTimeout);
        try
        {
            using var session = await OpenAsync(member, timeout.Token);
            return (await ask(session.Calls, new CallOptions(cancellationToken: timeout.Token)), "");
        }
        catch (Exception e)
            when (e is RpcException
            {
                StatusCode: not (StatusCode.Unauthenticated or StatusCode.PermissionDenied
                or StatusCode.InvalidArgument)
            } or OperationCanceledException or IOException or CryptographicException
                or AuthenticationException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, timeout.IsCancellationRequested ? $"timed out after {_dialTimeout.TotalSeconds}s" : CauseOf(e));
        }
    }

    /// <summary>A connection to the first member that responds.</summary>
    /// <exception cref="CommandException">No member responds.</exception>
    public async Task<StoreSession> OpenAnyAsync(CancellationToken cancellationToken)
    {
        List<string> failures = [];
        foreach (var member in Members)
        {
            var (status, failure) = await AskAsync(member, AskForStatus, cancellationToken);
            if (status is not null) return await OpenAsync(member, cancellationToken);
            failures.Add($"{member.Url} ({failure})");
        }
        throw new CommandException($"no member of the store responds at {string.Join(", ", failures)}");
    }

    public Task<Etcdserverpb.StatusResponse?> StatusAsync(StoreEndpoint member, CancellationToken cancellationToken) =>
        TryAskAsync(member, AskForStatus, cancellationToken);

    private static AsyncUnaryCall<Etcdserverpb.StatusResponse> AskForStatus(CallInvoker calls, CallOptions options) =>
        new Etcdserverpb.Maintenance.MaintenanceClient(calls).StatusAsync(new Etcdserverpb.StatusRequest(), options);

    private static string CauseOf(Exception e) =>
        e is RpcException { InnerException: null } refusal ? refusal.Status.Detail : e.GetBaseException().Message;

    internal static async Task<StoreTarget> LocalAsync(KindTable kinds, ClusterPaths paths, string? user,
        CancellationToken cancellationToken)
    {
        var spec = ClusterSpec.Load(paths)
            ?? throw new CommandException(
                $"no cluster found in {paths.Root}; start one with `mk up`, or specify another store with --endpoints");
        MachineStore.RequireMember(spec);
        return Of(paths, await kinds.Of(spec).Store().MembersAsync(kinds.PlanOf(spec), paths, user, cancellationToken), user);
    }

    /// <summary>Members that accept the certificates of a state folder.</summary>
    internal static StoreTarget Of(ClusterPaths paths, IReadOnlyList<StoreEndpoint> members, string? user = null)
    {
        var tls = SslClientAuthentication.From(paths.PkiFile("etcd/ca.crt"), paths.PkiFile("etcd/healthcheck-client.crt"),
            paths.PkiFile("etcd/healthcheck-client.key"));
        return new StoreTarget(paths, members, tls) { User = user };
    }

    /// <exception cref="CommandException">Neither a URL nor a host and port.</exception>
    private static string Url(string endpoint)
    {
        var url = endpoint.Contains("://", StringComparison.Ordinal) ? endpoint : "http://" + endpoint;
        return Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme is "http" or "https"
            ? url
            : throw new CommandException($"invalid endpoint \"{endpoint}\", expected a URL such as https://127.0.0.1:2379");
    }
}

/// <summary>The certificate of a client, and the authorities that it trusts.</summary>
public sealed record SslClientAuthentication(System.Net.Security.SslClientAuthenticationOptions Options)
{
    /// <summary>Null without an authority: the connection then has no TLS.</summary>
    public static SslClientAuthentication? From(string? authority, string? certificate, string? key)
    {
        if (authority is null)
        {
            SystemAuthorities.Require(); // for an endpoint with https
            return null;
        }

        var trust = PemFiles.LoadBundle(authority);
        var own = certificate is null ? null : PemFiles.LoadCertificate(certificate, key ?? certificate);
        return new SslClientAuthentication(ClientTls.Options(() => trust, own is null ? null : () => own));
    }
}
