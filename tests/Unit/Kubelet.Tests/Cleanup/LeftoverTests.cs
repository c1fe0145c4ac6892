using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Cleanup;

/// <summary>What a pod that keeps failing leaves behind must not grow.</summary>
public sealed class LeftoverTests : IAsyncLifetime
{
    private readonly WorkerWorld _world = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public async Task A_start_deletes_the_termination_messages_that_belong_to_no_container()
    {
        _world.Start(Pod(Container("main")));
        await _world.SeeAsync(s => s.ContainerStatuses?[0].State?.Running is not null);
        var first = MessageFile();
        var folder = Path.GetDirectoryName(first)!;
        await File.WriteAllTextAsync(first, "out of luck");
        await File.WriteAllTextAsync(Path.Combine(folder, "1-0000abcd"), ""); // of a failed attempt

        _world.HearExit(_world.Runtime.Exit("main", 1));
        var status = await _world.SeeAsync(s => s.ContainerStatuses?[0] is { RestartCount: 1, State.Running: not null });

        Assert.Equal([first, MessageFile()], Directory.GetFiles(folder).Order(StringComparer.Ordinal));
        Assert.Equal("out of luck", status.ContainerStatuses![0].LastState!.Terminated!.Message);

        string MessageFile() => _world.Runtime.LastContainer!.Labels[RuntimeLabels.TerminationMessageFile];
    }
}
