namespace MiniKube.Testing.Local;

internal sealed class LocalPod : IAsyncDisposable
{
    public string User => throw new NotSupportedException();

    public string PodName => throw new NotSupportedException();

    public static Task<LocalPod> OpenAsync(TestCluster cluster, LocalProgram program, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public static string? WhyOneAtATime(LocalProgram program) => throw new NotSupportedException();

    public Task RunAsync(Action<string> output, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => throw new NotSupportedException();
}
