using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits what the requests of one user occupy while they do not work: their number, the memory of their bodies, and streams.
/// Administrators (<c>system:masters</c>) are not limited. Requests over the limit are refused at once with <c>Retry-After</c>.</summary>
public sealed class RequestShares
{
    private const string AccountPrefix = "system:serviceaccount:";
    private readonly Lock _gate = new();
    private readonly Dictionary<string, UserLoad> _users = new(StringComparer.Ordinal);
    private readonly FairShares<string> _forwarded = new(ApiLimits.ForwardedRequests);

    /// <summary>The pending requests of one user. Guarded by the gate.</summary>
    internal sealed class UserLoad
    {
        public int Streams { get; set; }

        public long BodyBytes { get; set; }

        public SemaphoreSlim Encodings => field ??= new SemaphoreSlim(ApiLimits.UserEncodings);

        /// <summary>The number of requests that refer to this.</summary>
        public int Holders { get; set; }
    }

    /// <summary>Starts counting a request for its user. Dispose the result when the request is complete.</summary>
    /// <param name="extension">Components have a separate share for each value: they watch all resources and write in all namespaces, and
    /// must still be able to work when aggregated APIs, custom resources or the webhook of one namespace use up theirs.</param>
    /// <exception cref="StatusException">429.</exception>
    public Share Open(UserInfo user, string? extension = null)
    {
        if (user.InGroup(UserInfo.Masters))
            return new Share(this, null, "");
        string key = extension is not null && IsComponent(user) ? $"{KeyOf(user)} {extension}" : KeyOf(user);
        lock (_gate)
        {
            if (!_users.TryGetValue(key, out UserLoad? load))
                _users[key] = load = new UserLoad();
            if (load.Holders >= ApiLimits.UserRequests)
                throw ApiErrors.TooManyRequests();
            load.Holders++;
            return new Share(this, load, key);
        }
    }

    /// <summary>Whose share a request counts towards. The proxy and the add-ons are the same users on all nodes, and a stolen node must not
    /// use up what the others need, so their certificates and nodes are told apart. A node can get any number of certificates, and whoever
    /// may edit a namespace any number of service accounts, so these count as one user.</summary>
    public static string KeyOf(UserInfo user)
    {
        if (user.InGroup(NodeIdentity.Group))
            return user.Name;
        if (user.Extra.TryGetValue(UserInfo.CredentialId, out IReadOnlyList<string>? id) && id is [['X', '5', '0', '9', ..] certificate])
            return certificate;
        if (!user.Name.StartsWith(AccountPrefix, StringComparison.Ordinal))
            return user.Name;
        if (!IsComponent(user))
            return user.Name[..user.Name.LastIndexOf(':')];
        return user.Extra.GetValueOrDefault(UserInfo.NodeOfToken) is [var node] ? $"{user.Name}@{node}" : user.Name;
    }

    /// <summary>How many streams a request counts as. The selectors of all watches are compared with each change on the one loop that
    /// updates all caches, so their total length is limited. A field selector with the longest usual name costs nothing extra.</summary>
    public static int WeightOfStream(IQueryCollection query) =>
        1 + (ListQuery.Text(query, "labelSelector").Length / 128) + (ListQuery.Text(query, "fieldSelector").Length / 512);

    public static bool IsComponent(UserInfo user) =>
        user.Name.StartsWith("system:kube-", StringComparison.Ordinal) || user.InGroup(NodeIdentity.Group)
            || user.InGroup("system:serviceaccounts:kube-system") || IsControlPlane(user);

    /// <summary>Whether the user is the scheduler or a controller. Tokens that a node can obtain for its pods do not qualify.</summary>
    public static bool IsControlPlane(UserInfo user) =>
        user.Name is "system:kube-scheduler" or "system:kube-controller-manager" or "system:cloud-controller-manager"
        || (user.InGroup("system:serviceaccounts:kube-system") && !user.Extra.ContainsKey(UserInfo.NodeOfToken));

    /// <summary>The usage of one request. Not thread-safe.</summary>
    public sealed class Share : IDisposable
    {
        private readonly RequestShares _shares;
        private readonly UserLoad? _load;
        private readonly string _key;
        private int _streams;
        private long _bodyBytes;
        private IDisposable? _socket;

        internal Share(RequestShares shares, UserLoad? load, string key) => (_shares, _load, _key) = (shares, load, key);

        /// <summary>Counts the request as a stream, or as several.</summary>
        /// <exception cref="StatusException">429.</exception>
        public void EnterStream(int weight = 1)
        {
            if (_load is null)
                return;
            lock (_shares._gate)
            {
                if (_load.Streams + weight > ApiLimits.UserStreams)
                    throw ApiErrors.TooManyRequests();
                _load.Streams += weight;
                _streams = weight;
            }
        }

        /// <summary>Counts the request as one that is forwarded to another server, for which it needs a socket.</summary>
        /// <exception cref="StatusException">429.</exception>
        public void EnterForwarded()
        {
            if (_load is not null)
                _socket = _shares._forwarded.TryTake(_key) ?? throw ApiErrors.TooManyRequests();
        }

        /// <summary>Counts further bytes of the body until the request is complete.</summary>
        /// <exception cref="StatusException">429.</exception>
        public void Receive(long bytes)
        {
            if (_load is null || bytes == 0)
                return;
            lock (_shares._gate)
            {
                if (_load.BodyBytes + bytes > ApiLimits.UserBodyBytes)
                    throw ApiErrors.TooManyRequests();
                _load.BodyBytes += bytes;
                _bodyBytes += bytes;
            }
        }

        /// <summary>Counts the weight of a custom object, or of one that goes to a webhook, in place of the body.</summary>
        /// <exception cref="StatusException">429.</exception>
        public void Hold(long weight)
        {
            // The deletion of a collection works on several objects at a time.
            lock (_shares._gate)
                Receive(Math.Max(weight - _bodyBytes, 0));
        }

        /// <summary>Does work that keeps a copy of a large object until the client has read it. Only a few of one user do that at the
        /// same time; the others wait.</summary>
        public async Task EncodeAsync(Func<ValueTask> work, CancellationToken cancellationToken)
        {
            SemaphoreSlim? turns;
            lock (_shares._gate)
                turns = _load?.Encodings;
            await (turns?.WaitAsync(cancellationToken) ?? Task.CompletedTask);
            try
            {
                await work();
            }
            finally
            {
                turns?.Release();
            }
        }

        public void Dispose()
        {
            if (_load is null)
                return;
            _socket?.Dispose();
            lock (_shares._gate)
            {
                _load.Streams -= _streams;
                _load.BodyBytes -= _bodyBytes;
                if (--_load.Holders == 0)
                    _shares._users.Remove(_key);
            }
        }
    }
}
