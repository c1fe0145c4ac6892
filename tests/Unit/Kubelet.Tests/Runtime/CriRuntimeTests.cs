using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Hosting.Metrics;
using Names = Containerd.Images.V1;

namespace MiniKube.Kubelet.Tests.Runtime;

public sealed class CriRuntimeTests
{
    [Fact]
    public async Task Running_pods_are_listed_even_if_the_lists_of_the_node_are_too_large()
    {
        using var channel = GrpcChannel.ForAddress("http://runtime", new GrpcChannelOptions { HttpHandler = new CrowdedRuntime() });
        var runtime = new CriRuntime(channel, TimeProvider.System);
        Assert.Single(await runtime.ListPodSandboxesAsync(null, default));
        Assert.Single(await runtime.ListContainersAsync(null, default));
        Assert.Single(await runtime.ListContainerStatsAsync(default));
    }

    [Fact]
    public async Task Calls_and_their_failures_are_counted_under_the_names_of_Kubernetes()
    {
        using var channel = GrpcChannel.ForAddress("http://runtime", new GrpcChannelOptions { HttpHandler = new CrowdedRuntime() });
        var (registry, time) = (new MetricRegistry(includeProcess: false), TimeProvider.System);
        await new CriRuntime(channel, time, new RuntimeMetrics(registry, time)).ListPodSandboxesAsync(null, default);
        string[] names = ["total", "errors_total", "duration_seconds_count"];
        Assert.Equal([2, 1, 2],
            names.Select(name => registry.Render().Series($"kubelet_runtime_operations_{name}", "operation_type=list_podsandbox")));
    }

    [Fact]
    public async Task The_latest_attempt_comes_first_even_if_the_clock_was_set_back()
    {
        using var channel = GrpcChannel.ForAddress("http://runtime", new GrpcChannelOptions { HttpHandler = new SetBackRuntime() });
        var runtime = new CriRuntime(channel, TimeProvider.System);
        Assert.Equal([1u, 0u], (await runtime.ListPodSandboxesAsync("p", default)).Select(s => s.Metadata.Attempt));
        Assert.Equal([1u, 0u], (await runtime.ListContainersAsync("p", default)).Select(c => c.Metadata.Attempt));
    }

    [Fact]
    public async Task Images_are_listed_even_if_the_list_is_too_large()
    {
        using var channel = GrpcChannel.ForAddress("http://runtime", new GrpcChannelOptions { HttpHandler = new HugeImageRuntime() });
        var images = await new CriRuntime(channel, TimeProvider.System).ListImagesAsync(default);
        Assert.Equal([("good", true), ("huge", false)], images.Select(i => (i.Id, i.Pinned)));
    }

    [Theory]
    [InlineData(StatusCode.DeadlineExceeded)]
    [InlineData(StatusCode.OK)]
    public async Task A_pod_whose_statistics_hang_does_not_hide_those_of_the_others(StatusCode atDeadline)
    {
        var time = new ElapsedTime();
        using var runtime = new HangingRuntime(time, atDeadline);
        using var channel = GrpcChannel.ForAddress("http://runtime", new GrpcChannelOptions { HttpHandler = runtime });
        var stats = await new CriRuntime(channel, time).ListContainerStatsAsync(default);
        Assert.Equal("good", Assert.Single(stats).Attributes.Id);
    }

    [Fact]
    public async Task A_sandbox_that_starts_slowly_is_not_interrupted_when_its_pod_is_deleted()
    {
        var time = new TestTime { Now = DateTimeOffset.UtcNow };
        using var deletion = new CancellationTokenSource();
        using var runtime = new SlowRuntime(async () =>
        {
            await deletion.CancelAsync();
            time.Advance(60);
        });
        using var channel = GrpcChannel.ForAddress("http://runtime", new GrpcChannelOptions { HttpHandler = runtime });
        Assert.Equal("s", await new CriRuntime(channel, time).RunPodSandboxAsync(new(), "", deletion.Token));
    }

    private sealed class SlowRuntime(Func<Task> meanwhile) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await meanwhile();
            cancellationToken.ThrowIfCancellationRequested();
            return Response(StatusCode.OK, new Cri.RunPodSandboxResponse { PodSandboxId = "s" });
        }
    }

    /// <summary>Every list with an empty filter is too large.</summary>
    private sealed class CrowdedRuntime : HttpMessageHandler
    {
        private const int UnfilteredLength = 7;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var labels = new Dictionary<string, string> { [RuntimeLabels.PodUid] = "p" };
            var isFiltered = (await request.Content!.ReadAsByteArrayAsync(cancellationToken)).Length > UnfilteredLength;
            return Response(isFiltered ? StatusCode.OK : StatusCode.ResourceExhausted, request.RequestUri!.Segments[^1] switch
            {
                "ListPodSandbox" => new Cri.ListPodSandboxResponse { Items = { new Cri.PodSandbox { Id = "s", Labels = { labels } } } },
                "ListContainers" => new Cri.ListContainersResponse { Containers = { new Cri.Container { Labels = { labels } } } },
                _ => new Cri.ListContainerStatsResponse { Stats = { new Cri.ContainerStats() } },
            });
        }
    }

    /// <summary>Each second attempt has an earlier creation time than the first.</summary>
    private sealed class SetBackRuntime : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(Response(StatusCode.OK, request.RequestUri!.Segments[^1] == "ListPodSandbox"
                ? new Cri.ListPodSandboxResponse { Items = { Sandbox(0), Sandbox(1) } }
                : new Cri.ListContainersResponse { Containers = { Container(0), Container(1) } }));

        private static Cri.PodSandbox Sandbox(uint attempt) =>
            new() { Metadata = new() { Attempt = attempt }, CreatedAt = 9 - attempt, Labels = { [RuntimeLabels.PodUid] = "p" } };

        private static Cri.Container Container(uint attempt) =>
            new() { Metadata = new() { Attempt = attempt }, CreatedAt = 9 - attempt, Labels = { [RuntimeLabels.PodUid] = "p" } };
    }

    private sealed class ElapsedTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }

    /// <summary>Has two sandboxes. Every call for statistics that include the second one exceeds its deadline.</summary>
    private sealed class HangingRuntime(ElapsedTime time, StatusCode atDeadline) : HttpMessageHandler
    {
        private const int PrefixLength = 5;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.Segments[^1] == "ListPodSandbox")
                return Response(StatusCode.OK, new Cri.ListPodSandboxResponse { Items = { Sandbox("good"), Sandbox("bad") } });
            var body = await request.Content!.ReadAsByteArrayAsync(cancellationToken);
            var id = Cri.ListContainerStatsRequest.Parser.ParseFrom(body[PrefixLength..]).Filter.PodSandboxId;
            if (id == "") time.Seconds += 4;
            return Response(id switch { "good" => StatusCode.OK, "" => atDeadline, _ => StatusCode.DeadlineExceeded },
                new Cri.ListContainerStatsResponse { Stats = { new Cri.ContainerStats { Attributes = new() { Id = id } } } });
        }

        private static Cri.PodSandbox Sandbox(string id) => new() { Id = id, Labels = { [RuntimeLabels.PodUid] = id } };
    }

    /// <summary>Has two images. Every response with the details of the second one is too large.</summary>
    private sealed class HugeImageRuntime : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Names.Image[] names = [new() { Name = "good" }, new() { Name = "huge" }];
            if (request.RequestUri!.Segments[^1] == "List")
                return Response(StatusCode.OK, new Names.ListImagesResponse { Images = { names } });
            var isGood = (await request.Content!.ReadAsStringAsync(cancellationToken)).Contains("good", StringComparison.Ordinal);
            return Response(isGood ? StatusCode.OK : StatusCode.ResourceExhausted,
                new Cri.ImageStatusResponse { Image = new() { Id = "good", Pinned = true } });
        }
    }

    private static HttpResponseMessage Response(StatusCode code, IMessage message) => new()
    {
        Version = HttpVersion.Version20,
        Content = new ByteArrayContent([0, 0, 0, 0, (byte)message.CalculateSize(), .. message.ToByteArray()])
        {
            Headers = { ContentType = new("application/grpc") },
        },
        TrailingHeaders = { { "grpc-status", code.ToString("D") } },
    };
}
