using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>
/// Holds back calls until this member has applied everything that was committed before it started. Otherwise a restarted member would
/// answer serializable reads, and start watches, in the past. Without a leader it is unknown what was committed. After a while it is then
/// sufficient to have applied everything that was committed according to the member's own log, because serializable reads must work without
/// a quorum.
/// </summary>
/// <param name="timeout">How long to wait for a leader; several election timeouts.</param>
internal sealed class StartupGate(IConsensus consensus, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsOpen => _opened.Task.IsCompleted;

    /// <summary>Completes when the gate is open, or when the member has stopped.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (consensus is IPeerComparison member) await member.Replayed.WaitAsync(cancellationToken);
        var (began, hadLeader) = (time.GetTimestamp(), false);
        try
        {
            while (!await HasCaughtUpAsync(cancellationToken))
            {
                // A leader that was elected late still needs time to commit what its predecessor has left.
                if (!hadLeader && consensus.Leader.HasLeader) (began, hadLeader) = (time.GetTimestamp(), true);
                if (time.GetElapsedTime(began) >= timeout && !CanLearnMore()) break;
            }

            _opened.TrySetResult();
        }
        catch (ConsensusException e) when (e.Failure == ConsensusFailure.Stopped)
        {
            // The process is about to end.
        }
    }

    /// <summary>
    /// Handles a call once the gate is open. After a while it is answered with 503, which gRPC clients treat as UNAVAILABLE, so that they
    /// try another member.
    /// </summary>
    public Task HandleAsync(HttpContext http, RequestDelegate next) => IsOpen ? next(http) : WaitAsync(http, next);

    private async Task WaitAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await _opened.Task.WaitAsync(timeout * 2, time, http.RequestAborted);
        }
        catch (TimeoutException)
        {
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        await next(http);
    }

    private async Task<bool> HasCaughtUpAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(AttemptTimeout, time);
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            await consensus.ReadIndexAsync(attempt.Token);
            return true;
        }
        catch (Exception e) when (
            (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                || e is ConsensusException { Failure: not ConsensusFailure.Stopped })
        {
            return false;
        }
    }

    /// <summary>
    /// The leader has what this member is missing. But if this member is the leader and cannot commit because of a full disk, there is
    /// nothing more to learn.
    /// </summary>
    private bool CanLearnMore() => consensus.Leader is { HasLeader: true, IsLeader: false };
}
