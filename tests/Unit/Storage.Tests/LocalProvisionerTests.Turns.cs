using MiniKube.Addons.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Storage.Tests;

public sealed partial class LocalProvisionerTests
{
    [Fact]
    public async Task Deletions_cannot_occupy_all_workers()
    {
        await StartAsync("n1");
        List<string> names = [await VolumeAsync("a"), await VolumeAsync("b"), await VolumeAsync("c")];
        _writes.IsOn = true;
        foreach (var name in names) await SetPhaseAsync(name, "Released");
        await _writes.TwoHang.Task;

        await VolumeAsync("later");
    }

    [Fact]
    public async Task The_claims_of_one_namespace_cannot_occupy_all_workers()
    {
        await StartAsync("n1");
        var claims = _client.Resource<PersistentVolumeClaim>();
        for (var i = 0; i < 8; i++)
        {
            var claim = await ClaimAsync($"c{i}", "standard", "n1", ns: "slow");
            await _api.UntilAsync(() => Volume("pvc-" + claim.Uid) is not null, "a volume");
        }

        // The provisioner patches the missing capacity into the status.
        foreach (var claim in _api.All("persistentvolumeclaims").Select(c => ApiJson.FromDocument<PersistentVolumeClaim>(c)))
        {
            var bound = await Update(claim with { Spec = claim.Spec! with { VolumeName = "pvc-" + claim.Uid } });
            await claims.UpdateStatusAsync(bound with { Status = new PersistentVolumeClaimStatus { Phase = "Bound" } }, default);
        }

        await _writes.TwoHang.Task;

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

    /// <summary>Never answers patches of claims in the namespace <c>slow</c>, nor deletions while it is on.</summary>
    private sealed class HangingWrites : DelegatingHandler
    {
        private int _hanging;

        public bool IsOn { get; set; }

        public TaskCompletionSource TwoHang { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var isSlow = request.RequestUri!.AbsolutePath.Contains("/slow/persistentvolumeclaims/", StringComparison.Ordinal);
            if ((IsOn && request.Method == HttpMethod.Delete) || (isSlow && request.Method == HttpMethod.Patch))
            {
                if (Interlocked.Increment(ref _hanging) == 2) TwoHang.SetResult();
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
