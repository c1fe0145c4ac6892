using System.Text;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class TokenRefreshTests
{
    [Fact]
    public async Task A_token_is_replaced_when_the_clock_is_set_back()
    {
        using var issuer = new Issuer();
        await using var client = InMemoryApi.Client("kubelet", issuer);
        await using var world = new WorkerWorld();
        world.Tokens = new TokenSource(client, () => true, world.Time);
        var token = new VolumeProjection { ServiceAccountToken = new() { Path = "token" } };
        var volume = new Volume { Name = "api", Projected = new() { Sources = [token] } };
        var container = Container("main") with { VolumeMounts = [new() { Name = "api", MountPath = "/api" }] };
        world.Start(Pod(container).With(s => s with { Volumes = [volume] }));
        await world.SeeAsync(s => s.Phase == "Running");
        Assert.False(issuer.AskedAgain.Task.IsCompleted);

        world.Time.SetBack(TimeSpan.FromHours(1));
        world.Worker.Wake();

        await issuer.AskedAgain.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private sealed class Issuer : HttpMessageHandler
    {
        private int _asked;

        public TaskCompletionSource AskedAgain { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (++_asked == 2) AskedAgain.SetResult();
            var content = new StringContent("""{"status": {"token": "t"}}""", Encoding.UTF8, "application/json");
            return Task.FromResult(new HttpResponseMessage { Content = content });
        }
    }
}
