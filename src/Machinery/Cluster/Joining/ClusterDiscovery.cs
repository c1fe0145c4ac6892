using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Turns an address and a token into a connection to the right cluster. It reads <c>cluster-info</c> without credentials, holds
/// the authority in it against the token's pin, and sends the token only to a server with a certificate of that authority.</summary>
public sealed class ClusterDiscovery(Uri server, JoinToken token, TimeProvider time)
{
    /// <summary>Certificates are valid from five minutes before they are issued, and Leases are compared with the clock.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    /// <summary>A token that was created a moment ago may not have reached the signer and every API server. Each member of the store
    /// first syncs it to its disk.</summary>
    private static readonly TimeSpan NewTokenDelay = TimeSpan.FromSeconds(10);

    /// <summary>How long each request waits for a server that is slow or unavailable. Null does not wait for an unavailable one.</summary>
    public TimeSpan? Timeout { get; init; }

    private KubeClientOptions Options => OptionsFor(Timeout) with { MaxResponseBytes = 1 << 20 };

    internal static KubeClientOptions OptionsFor(TimeSpan? timeout)
    {
        var options = new KubeClientOptions { UserAgent = "mk" };
        return timeout is null ? options : options.Patiently(timeout.Value);
    }

    /// <param name="address"><c>HOST</c>, <c>HOST:PORT</c>, or the same after <c>https://</c>.</param>
    /// <exception cref="ClusterException">It is none of these.</exception>
    public static Uri ParseServer(string address)
    {
        var rest = (address.StartsWith("https://", StringComparison.Ordinal) ? address["https://".Length..] : address).TrimEnd('/');
        return Uri.TryCreate($"mk://{rest}", UriKind.Absolute, out var uri)
            && uri.HostNameType is UriHostNameType.Dns or UriHostNameType.IPv4
            && (!IPAddress.TryParse(uri.Host, out var ip) || ip.ToString() == rest.Split(':')[0]) // 192.168.1 would be 192.168.0.1
            && uri is { PathAndQuery: "/", UserInfo: "", Fragment: "", Port: not 0 }
            ? new UriBuilder("https", uri.Host, uri.Port < 0 ? ClusterNetwork.LoadBalancerPort : uri.Port).Uri
            : throw new ClusterException("the address must be the IPv4 address or the name of a machine of the control plane, "
                + "such as 192.168.1.10 or 192.168.1.10:6443"
                + (address.Contains("mk1:", StringComparison.Ordinal) ? "" : $", not \"{address}\""));
    }

    /// <summary>The configuration of a client that verifies the server by a name that all API servers have, and no node can get.</summary>
    public static ClientConfig Verified(Uri server, string authorityPem) =>
        new() { Server = server, CertificateAuthority = new PemSource(null, authorityPem), TlsServerName = "kubernetes" };

    /// <exception cref="ClusterException">The server, the clock or the token is wrong.</exception>
    public async Task<DiscoveredCluster> RunAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            var isLast = time.GetElapsedTime(begin) > NewTokenDelay;
            var info = await ReadInfoAsync(cancellationToken).ConfigureAwait(false);
            if (info is null && isLast) throw NotOurs();
            if (info is not null && await TryTokenAsync(info, isLast, cancellationToken).ConfigureAwait(false) is { } found) return found;
            await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Null if the server has none.</returns>
    private async Task<IReadOnlyDictionary<string, string>?> ReadInfoAsync(CancellationToken cancellationToken)
    {
        await using var anonymous = KubeClient.FromConfig(new ClientConfig { Server = server, InsecureSkipTlsVerify = true }, Options);
        try
        {
            var response = await anonymous.Raw.SendAsync(HttpMethod.Get, "/api/v1/namespaces/kube-public/configmaps/cluster-info",
                null, null, null, cancellationToken).ConfigureAwait(false);
            if (response.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized) return null;
            RequireSameTime(response.Headers.Date);
            return ApiJson.Deserialize<ConfigMap>(response.EnsureSuccess().Body).Data;
        }
        catch (Exception e) when (e is HttpRequestException or StatusException)
        {
            throw new ClusterException($"no API server responds at {server.Authority}: {e.GetBaseException().Message}");
        }
        catch (JsonException)
        {
            throw NotOurs();
        }
    }

    private void RequireSameTime(DateTimeOffset? theirs)
    {
        if (time.GetUtcNow() - theirs is { } skew && skew.Duration() > MaxClockSkew)
            throw new ClusterException($"the clock of this machine is {skew.Duration().TotalSeconds:0} seconds "
                + $"{(skew > TimeSpan.Zero ? "ahead of" : "behind")} that of {server.Host}; synchronize both, for example with "
                + "`timedatectl set-ntp true`");
    }

    /// <returns>Null if the token is refused, and this is not the last attempt.</returns>
    private async Task<DiscoveredCluster?> TryTokenAsync(IReadOnlyDictionary<string, string> info, bool isLast,
        CancellationToken cancellationToken)
    {
        var authority = AuthorityIn(info) ?? throw OtherAuthority();
        var config = Verified(server, authority) with { Token = token.Bearer };
        await using var client = KubeClient.FromConfig(config, Options);
        try
        {
            var record = await ClusterRecord.FindAsync(client, cancellationToken).ConfigureAwait(false) ?? throw NotOurs();
            return new DiscoveredCluster(config, authority, record, token) { Timeout = Timeout };
        }
        catch (StatusException e) when (e.IsUnauthorized || e.IsForbidden)
        {
            if (!isLast) return null;
            throw e.IsForbidden ? NotOurs() : new ClusterException((info.ContainsKey($"jws-kubeconfig-{token.Id}")
                ? $"the token is wrong: the cluster has a token {token.Id}, but with another secret"
                : $"the token {token.Id} has expired or was deleted") + "; on a machine of the control plane, run: mk token create");
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError
            || e.GetBaseException() is AuthenticationException)
        {
            throw OtherAuthority();
        }
    }

    private string? AuthorityIn(IReadOnlyDictionary<string, string> info)
    {
        try
        {
            var kubeconfig = YamlDocuments.Parse(info.GetValueOrDefault("kubeconfig", "")) is [JsonObject one] ? one : null;
            var data = (string?)kubeconfig?["clusters"]?.AsArray().FirstOrDefault()?["cluster"]?["certificate-authority-data"];
            return token.FindAuthority(Encoding.ASCII.GetString(Convert.FromBase64String(data ?? "")));
        }
        catch (Exception e) when (e is FormatException or CryptographicException or DecodeException or InvalidOperationException)
        {
            return null;
        }
    }

    private ClusterException NotOurs() => new($"the server at {server.Authority} is not that of a cluster of `mk init`");

    private ClusterException OtherAuthority() => new($"the server at {server.Authority} has another certificate authority than the token "
        + "names, so the token was not sent; check the address, and that the token is one of this cluster");

    /// <summary>Opens a TCP connection, and closes it.</summary>
    /// <returns>The address that this machine has used for it.</returns>
    /// <exception cref="ClusterException">That is not possible.</exception>
    public static async Task<IPAddress> ReachAsync(string host, int port, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(8));
        try
        {
            await socket.ConnectAsync(host, port, limit.Token).ConfigureAwait(false);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (Exception e) when (e is SocketException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new ClusterException($"cannot connect to port {port} of {host} ({(e is SocketException ? e.Message : "no answer")}); "
                + $"check the address, and that the machine runs. {Network.MachinePorts.HowToOpen(port)}");
        }
    }
}

/// <summary>A cluster whose server is verified, and that has accepted the token.</summary>
public sealed class DiscoveredCluster(ClientConfig config, string authority, ClusterRecord record, JoinToken token)
{
    public Uri Server => config.Server;

    /// <summary>The certificate of its authority, in PEM.</summary>
    public string Authority => authority;

    public ClusterRecord Record => record;

    /// <inheritdoc cref="ClusterDiscovery.Timeout"/>
    internal TimeSpan? Timeout { get; init; }

    /// <summary>A client with the token. The caller disposes it.</summary>
    public KubeClient Connect() => KubeClient.FromConfig(config, ClusterDiscovery.OptionsFor(Timeout));

    /// <summary>The sealed keys that the token's <see cref="JoinToken.Key"/> opens.</summary>
    /// <exception cref="ClusterException">The token is a worker's.</exception>
    public async Task<byte[]> ReadKeysAsync(CancellationToken cancellationToken)
    {
        await using var client = Connect();
        try
        {
            var secret = await client.Resource<Secret>().GetAsync(ClusterRecord.Namespace, JoinTokens.KeysName(token.Id), cancellationToken)
                .ConfigureAwait(false);
            return secret.Data?.GetValueOrDefault(JoinTokens.KeysItem) ?? [];
        }
        catch (StatusException e) when (e.IsForbidden || e.IsNotFound)
        {
            throw WorkersToken();
        }
    }

    public static ClusterException WorkersToken() => new("this is a worker's token, which cannot add a machine to the control plane; "
        + "on a machine of the control plane, run: mk token create --control-plane");
}
