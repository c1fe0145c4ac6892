namespace MiniKube.Testing.Host.Tuning;

/// <summary>Starts the next cluster while a test uses the last one. There is at most one spare, and only after two requests in a row
/// were alike, so that a single test pays nothing for it.</summary>
/// <param name="discard">Stops a cluster that nobody will use.</param>
internal sealed class SpareCluster<T>(Func<T, Task> discard) : IAsyncDisposable
    where T : class
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ending = new();
    private string? _lastKind;
    private Task<T>? _spare;
    private Task _discarding = Task.CompletedTask;

    /// <param name="kind">Is equal for clusters that can stand in for each other.</param>
    public async Task<T> TakeAsync(string kind, Func<CancellationToken, Task<T>> start, CancellationToken cancellationToken)
    {
        var (spare, isRepeated) = Exchange(kind);
        if (spare is not null) await ((Task)spare).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cluster = await (spare is { IsCompletedSuccessfully: true } ? spare : start(cancellationToken));
        lock (_gate)
        {
            if (isRepeated && _lastKind == kind) _spare ??= Task.Run(() => start(_ending.Token), CancellationToken.None);
        }

        return cluster;
    }

    public async ValueTask DisposeAsync()
    {
        _ = Exchange(kind: null);
        await _ending.CancelAsync();
        await _discarding;
        _ending.Dispose();
    }

    private (Task<T>? Spare, bool IsRepeated) Exchange(string? kind)
    {
        lock (_gate)
        {
            var (spare, isRepeated) = (_spare, kind == _lastKind);
            (_spare, _lastKind) = (null, kind);
            if (isRepeated || spare is null) return (spare, isRepeated);
            _discarding = Task.WhenAll(_discarding, DiscardAsync(spare));
            return (null, false);
        }
    }

    private async Task DiscardAsync(Task<T> spare) => await Task.Run(async () => await discard(await spare), CancellationToken.None)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
