using System.Net;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

/// <summary>What a fault has done so far.</summary>
public sealed record FaultStatus
{
    internal FaultStatus(FaultReport report)
    {
        IsWaiting = report.State == FaultState.Waiting;
        IsReleased = report.State == FaultState.Released;
        Fired = report.Fired;
        Withheld = report.Withheld;
    }

    /// <summary>Whether the write at which the fault starts is still to come.</summary>
    public bool IsWaiting { get; }

    /// <summary>Whether the fault has ended.</summary>
    public bool IsReleased { get; }

    /// <summary>How many requests and watches it has affected. A crash counts once.</summary>
    public int Fired { get; }

    /// <summary>How many events it keeps from open watches at this moment.</summary>
    public int Withheld { get; }
}

/// <summary>A fault that a cluster has been given. Disposing it releases the fault and removes it.</summary>
public sealed class InjectedFault : IAsyncDisposable
{
    private readonly ApiConnection _api;
    private readonly TimeSpan _waitTimeout;
    private readonly string _path, _user;

    internal InjectedFault(ApiConnection api, Fault fault, FaultReport added, TimeSpan waitTimeout)
    {
        _api = api;
        _waitTimeout = waitTimeout;
        _path = $"/testing/faults/{added.Id}";
        _user = added.Fault.User;
        Fault = fault;
    }

    /// <summary>What goes wrong.</summary>
    public Fault Fault { get; }

    /// <summary>Asks the cluster what the fault has done.</summary>
    public Task<FaultStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        SendAsync(HttpMethod.Get, "", cancellationToken);

    /// <summary>Returns as soon as the fault has affected a number of requests or watches.</summary>
    /// <param name="times">The least value of <see cref="FaultStatus.Fired"/>.</param>
    /// <param name="timeout">The default is <see cref="TestClusterOptions.WaitTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time is up, or the fault was released first.</exception>
    public async Task<FaultStatus> WaitUntilFiredAsync(int times = 1, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(times);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter((timeout ?? _waitTimeout).OrInfinite());
        FaultStatus status;
        try
        {
            var query = FormattableString.Invariant($"?fired={times}");
            do status = await SendAsync(HttpMethod.Get, query, deadline.Token).ConfigureAwait(false);
            while (status.Fired < times && !status.IsReleased);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        }

        if (status.Fired >= times) return status;
        var reason = status.IsWaiting ? " Its write has not come." : status.IsReleased ? " It has been released." : "";
        throw new TimeoutException(FormattableString.Invariant($"The fault {this} has fired {status.Fired} times, not {times}.{reason}"));
    }

    /// <summary>Ends the fault: withheld events are sent, expired watches get their 410, and a client that was cut off gets through again.
    /// The status can still be read. Releasing it again does nothing.</summary>
    public Task<FaultStatus> ReleaseAsync(CancellationToken cancellationToken = default) =>
        SendAsync(HttpMethod.Post, "/release", cancellationToken);

    /// <summary>Releases the fault and removes it. Does nothing if the fault or its cluster is gone.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await SendAsync(HttpMethod.Delete, "", CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ObjectDisposedException or TestClusterException { StatusCode: null or HttpStatusCode.NotFound })
        {
            // An error here would hide that of the test.
        }
    }

    /// <summary>The fault and its user.</summary>
    public override string ToString() => $"\"{Fault}\" for {_user}";

    private async Task<FaultStatus> SendAsync(HttpMethod method, string suffix, CancellationToken cancellationToken) =>
        new((await _api.SendAsync(method, _path + suffix, null, cancellationToken).ConfigureAwait(false)).As<FaultReport>());
}
