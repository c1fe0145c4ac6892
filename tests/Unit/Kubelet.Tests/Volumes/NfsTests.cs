using System.Net;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Node.Kubelet.Volumes.Types.Nfs;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class NfsTests : IDisposable
{
    private static readonly PodFacts Facts = new([], [], new Dictionary<string, Quantity>());
    private static readonly NFSVolumeSource Share = new() { Server = "127.0.0.1", Path = "/share" };
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-nfs-");
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("nas", "hard,bg", null, "hard,retry=0 -- nas:/a")]
    [InlineData("::1", "retry=1", null, "retry=1 -- [::1]:/a")]
    [InlineData("nas", "hard", "127.0.0.1", "hard,vers=4.1,addr=127.0.0.1 -- nas:/a")]
    [InlineData("nas", "nolock,nfsvers=3", "127.0.0.1", "nolock,nfsvers=3,addr=127.0.0.1 -- nas:/a")]
    public void The_options_of_the_volume_come_before_our_defaults(string server, string options, string? address, string expected) =>
        Assert.Equal($"-t nfs -o {expected} /target", string.Join(' ',
            new NfsMount(server, "/a", "/target", [options]).Arguments(address is null ? null : IPAddress.Parse(address))));

    [Fact]
    public async Task A_claim_is_mounted_with_its_options_and_fails_if_nothing_was_mounted()
    {
        IReadOnlyList<string> options = [];
        var problem = await FailureAsync(VolumeSamples.Claimed(new() { Nfs = Share with { ReadOnly = true }, MountOptions = ["nofail"] }),
            (mount, _) => Task.FromResult(options = mount.Options));
        Assert.Equal(["nofail", "ro"], options);
        Assert.EndsWith("127.0.0.1:/share was not mounted", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mount_that_hangs_is_ended()
    {
        var problem = await FailureAsync(new(new Volume { Name = "v", Nfs = Share }), (_, token) =>
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            return Task.Delay(Timeout.Infinite, token);
        });
        Assert.EndsWith("timed out waiting for the NFS server 127.0.0.1", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_network_volumes_are_refused_by_name()
    {
        Assert.EndsWith("iscsi volumes are not supported",
            await FailureAsync(new(new Volume { Name = "v", Iscsi = new() }), null!), StringComparison.Ordinal);
        Assert.EndsWith("fc volumes are not supported",
            await FailureAsync(VolumeSamples.Claimed(new() { Fc = new() }), null!), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_waits_while_its_server_is_down()
    {
        var container = Container("c") with { VolumeMounts = [new VolumeMount { Name = "v" }] };
        var volumes = new Dictionary<string, MountedVolume> { ["v"] = new("/v") { CheckServer = _ => Task.FromResult(false) } };
        await Assert.ThrowsAsync<ContainerConfigException>(() => ContainerMounts.CheckServersAsync(container, volumes, default));
    }

    [Fact]
    public void A_server_that_hangs_is_asked_once_and_keeps_its_last_statistics()
    {
        var (calls, usage) = (0, new VolumeUsage(new(1, 3, 2), default));
        var meter = new VolumeMeter(() => ++calls == 1 ? Task.FromResult(usage) : new TaskCompletionSource<VolumeUsage>().Task);
        Assert.Equal(usage, meter.Read(default));
        Assert.Same(meter.RefreshAsync(), meter.RefreshAsync());
        Assert.Equal((usage, 2), (meter.Read(default), calls));
    }

    private async Task<string> FailureAsync(ResolvedVolume volume, Func<NfsMount, CancellationToken, Task> mount)
    {
        var paths = new KubeletPaths(_folder.FullName, _folder.FullName);
        var kubelet = TestVolumes.Manager(paths, VolumeSamples.Objects(volume), new NfsType(paths, mount, _time));
        return (await Assert.ThrowsAsync<VolumeException>(() => kubelet.SetUpAsync(Pod().Mounting(volume.Volume), Facts, default))).Message;
    }
}
