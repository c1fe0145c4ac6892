using MiniKube.Node.Kubelet.Images;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Images;

public sealed class PullReportTests
{
    [Fact]
    public async Task A_missing_pull_secret_is_reported_only_after_a_pull_has_failed()
    {
        const string Report = "Warning FailedToRetrieveImagePullSecret: Unable to retrieve some image pull secrets (login); "
            + "attempting to pull the image may not succeed.";
        await using var world = new WorkerWorld();
        var pod = Pod().With(s => s with { ImagePullSecrets = [new() { Name = "login" }, new() { Name = "login" }] });
        world.Runtime.SilentPull.SetException(new RuntimeException("Unknown", "denied"));

        await world.Images.EnsureAsync(pod, Container("main"), new(), CancellationToken.None);
        Assert.False(world.HasEvent(Report));

        await Assert.ThrowsAsync<StartException>(
            () => world.Images.EnsureAsync(pod, Container("main", "silent.example/app:1"), new(), CancellationToken.None));
        Assert.True(world.HasEvent(Report));
    }

    [Theory]
    [InlineData("RegistryUnavailable", "the registry is unavailable")]
    [InlineData("SignatureValidationFailed", "the signature validation failed")]
    public async Task The_reason_that_the_runtime_gives_for_a_failed_pull_is_shown(string reason, string cause)
    {
        await using var world = new WorkerWorld();
        world.Runtime.SilentPull.SetException(new RuntimeException("Unknown", $"{reason}: details"));
        Task PullAsync() => world.Images.EnsureAsync(Pod(), Container("main", "silent.example/app:1"), new(), CancellationToken.None);

        var failure = await Assert.ThrowsAsync<StartException>(PullAsync);
        var backOff = await Assert.ThrowsAsync<StartException>(PullAsync);

        Assert.Equal((reason, $"image pull failed for silent.example/app:1 because {cause}: details"), (failure.Reason, failure.Message));
        Assert.Equal($"Back-off pulling image \"silent.example/app:1\": {reason}: {failure.Message}", backOff.Message);
    }
}
