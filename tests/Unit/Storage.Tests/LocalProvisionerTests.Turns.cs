using MiniKube.Addons.Storage;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Storage.Tests;

public sealed partial class LocalProvisionerTests
{
    [Fact]
    public async Task Deletions_cannot_occupy_all_workers()
    {
        await StartAsync("n1");
        List<string> names = [await VolumeAsync("a"), await VolumeAsync("b"), await VolumeAsync("c")];
        _deletions.IsOn = true;
        foreach (var name in names) await SetPhaseAsync(name, "Released");
        await _deletions.TwoHang.Task;

        await VolumeAsync("later");
    }

    [Fact]
    public async Task A_deletion_that_runs_out_of_time_is_continued_later()
    {
        await StartAsync("n1");
        var name = await VolumeAsync("data");
        var folder = Directory.CreateDirectory(Path.Combine(_folder.FullName, "n1", name, "inner")).Parent!.FullName;

        await SetPhaseAsync(name, "Released");

        await _api.UntilAsync(() => Volume(name) is null, "the deletion of the volume");
        Assert.False(Directory.Exists(folder));
        Assert.InRange(_time.Turns, 2, int.MaxValue);
    }

    private async Task<string> VolumeAsync(string claim)
    {
        var name = "pvc-" + (await ClaimAsync(claim, "standard", "n1")).Uid;
        await _api.UntilAsync(() => Volume(name) is not null, $"the volume of {claim}");
        return name;
    }

    /// <summary>Ends the first turn of a deletion immediately.</summary>
    private sealed class ShortTurns : TimeProvider
    {
        private int _turns;

        public int Turns => _turns;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == LocalProvisioner.DeletionTurn && Interlocked.Increment(ref _turns) == 1) callback(state);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }

    private sealed class HangingDeletions : DelegatingHandler
    {
        private int _hanging;

        public bool IsOn { get; set; }

        public TaskCompletionSource TwoHang { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (IsOn && request.Method == HttpMethod.Delete)
            {
                if (Interlocked.Increment(ref _hanging) == 2) TwoHang.SetResult();
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
