using System.Collections.Concurrent;
using MiniKube.Testing.Clusters;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

/// <summary>A Kubernetes cluster for one test: a real store, API server, scheduler and controllers, with simulated nodes. Clusters are
/// independent of each other, and all members can be used concurrently.</summary>
/// <example><code>
/// await using var cluster = await TestCluster.StartAsync();
/// await cluster.ApplyAsync("config/crds");
/// </code></example>
public sealed partial class TestCluster : IAsyncDisposable
{
    private const int MaxLogLinesInErrors = 20;

    private readonly HostProcess _host;
    private readonly ClusterRequest _request;
    private readonly ClusterAccess _access;
    private readonly ConcurrentStack<IDisposable> _owned = new();
    private int _lastFile, _disposed;

    private TestCluster(HostProcess host, TestClusterOptions options, ClusterRequest request, ClusterAccess access)
    {
        _host = host;
        _request = request;
        _access = access;
        Options = options;
        Server = new Uri(access.Server);
        var client = Own(Certificates.WithKey(access.ClientCertificate, access.ClientKey));
        Api = Own(ApiConnection.WithCertificate(Server, Own(Certificates.Parse(access.CertificateAuthority)), client, ExplainAsync));
    }

    /// <summary>The kubeconfig of the administrator, <c>kubernetes-admin</c>. It is deleted with the cluster.</summary>
    public string KubeconfigPath => _access.KubeconfigPath;

    /// <summary>The address of the API server.</summary>
    public Uri Server { get; }

    /// <summary>The options with which the cluster was started.</summary>
    public TestClusterOptions Options { get; }

    /// <summary>Calls the API server as the user <c>mk-testing</c>, who may do everything.</summary>
    internal ApiConnection Api { get; }

    private string ControlPath => $"/clusters/{_access.Id}";

    /// <summary>Starts an empty cluster, and returns when it can run pods. The first call starts the host, a child process that runs all
    /// clusters of this process, and ends with it.</summary>
    /// <exception cref="TestClusterException">An option is refused, or the host cannot be started.</exception>
    public static Task<TestCluster> StartAsync(TestClusterOptions? options = null, CancellationToken cancellationToken = default) =>
        RequestAsync(options ?? new TestClusterOptions(), isCopy: false, cancellationToken);

    private static async Task<TestCluster> RequestAsync(TestClusterOptions options, bool isCopy, CancellationToken cancellationToken)
    {
        var request = ClusterRequestBuilder.For(options) with { IsCopy = isCopy };
        var host = await HostProcess.SharedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var access = await host.Control.PostAsync<ClusterAccess>("/clusters", request, cancellationToken).ConfigureAwait(false);
        return new TestCluster(host, options, request, access);
    }

    /// <summary>Returns the last lines that the components of the cluster have logged, the oldest first.</summary>
    public async Task<IReadOnlyList<string>> GetLogAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        var log = await _host.Control.GetAsync<LogLines>($"{ControlPath}/log", cancellationToken).ConfigureAwait(false);
        return log.Lines;
    }

    /// <summary>Stops the cluster, and deletes its data and files.</summary>
    /// <exception cref="TestClusterException">A component of the cluster had failed.</exception>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        while (_owned.TryPop(out var owned)) owned.Dispose();
        try
        {
            await _host.Control.SendAsync(HttpMethod.Delete, ControlPath, null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (TestClusterException) when (_host.HasExited)
        {
            // The cluster has ended with its host. An error here would hide that of the test.
        }
    }

    /// <summary>Disposes something with the cluster.</summary>
    internal T Own<T>(T owned)
        where T : IDisposable
    {
        _owned.Push(owned);
        return owned;
    }

    /// <summary>A new path in the cluster's folder, which only this user can read.</summary>
    private string NewPath(string name) =>
        Path.Combine(_access.Folder, FormattableString.Invariant($"{Interlocked.Increment(ref _lastFile)}-{name}"));

    /// <summary>Why the API server does not answer.</summary>
    private async Task<string> ExplainAsync()
    {
        try
        {
            var log = await GetLogAsync().ConfigureAwait(false);
            return $"The end of the cluster's log:\n{string.Join('\n', log.TakeLast(MaxLogLinesInErrors))}";
        }
        catch (TestClusterException)
        {
            return await _host.ExplainAsync().ConfigureAwait(false);
        }
    }
}
