using System.Threading.Channels;

namespace MiniKube.Mk.Tests;

/// <summary>What scripts rely on in <c>get</c> and <c>wait</c>. The expected results are kubectl's.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class ReadingVerbTests : SmallClusterTests
{
    public ReadingVerbTests() => Add("""
        {apiVersion: v1, kind: Pod, metadata: {name: p, generation: 2}, status: {phase: Running, conditions: [
          {type: Old, status: "True", observedGeneration: 1}, {type: Ready, status: "True", observedGeneration: 2}]}}
        ---
        {apiVersion: example.com/v1, kind: Gadget, metadata: {name: g}, spec: {ip: 10.96.0.5, time: "12:30", key10: a, key2: "1.5"}}
        """);

    [Theory]
    [InlineData("--for=condition=ready po/p", 0)]
    [InlineData("--for=condition=Old po/p", 1)]
    [InlineData("--for=delete po -l app=gone", 0)]
    [InlineData("--for=jsonpath=.status.phase=Running po/p", 0)]
    [InlineData("--for=jsonpath={.status.conditions[?(@.type==\"Ready\")].status}=True po/p", 0)]
    [InlineData("--for=jsonpath={.status.conditions[*].type}=Ready po/p", 1)]
    [InlineData("--for=jsonpath={.status[ po/p", 1)]
    [InlineData("--for=create --for=condition=Ready po/p", 0)]
    [InlineData("--for=condition=Ready --for=condition=Old po/p", 1)]
    public async Task Wait_ends_as_kubectl_does(string words, int exitCode) =>
        Assert.Equal(exitCode, (await MkAsync($"wait --timeout=0 {words}")).ExitCode);

    [Fact]
    public async Task Wait_waits_for_an_object_with_a_label_to_be_created()
    {
        Intercept = http =>
        {
            if (Api.Requests.Count(r => r.Path.Contains("late", StringComparison.Ordinal)) == 2)
                Add("{apiVersion: v1, kind: ConfigMap, metadata: {name: new, labels: {id: late}}}");
            return null;
        };
        Assert.Equal((0, "configmap/new condition met\n", ""), await MkAsync("wait --for=create cm -l id=late --timeout=-1s"));
    }

    [Fact]
    public async Task Wait_sees_a_state_that_does_not_last()
    {
        Intercept = http => !http.Request.Query.ContainsKey("fieldSelector") ? null
            : FakeApi.JsonAsync(http, http.Request.Query.ContainsKey("watch")
            ? """{"type": "MODIFIED", "object": {"status": {"phase": "Failed"}}}""" + "\n"
            : """{"metadata": {"resourceVersion": "7"}, "items": [{"status": {"phase": "Running"}}]}""");
        Assert.Equal(0, (await MkAsync("wait --for=jsonpath={.status.phase}=Failed po/p --timeout=1m")).ExitCode);
    }

    [Fact]
    public async Task A_request_timeout_ends_a_watch()
    {
        var silence = Channel.CreateUnbounded<string>();
        await silence.Writer.WriteAsync("""{"type": "BOOKMARK", "object": {}}""");
        Intercept = http => http.Request.Query.ContainsKey("watch") ? FakeApi.StreamAsync(http, silence.Reader) : null;
        Assert.Equal(0, (await MkAsync("get cm -w --request-timeout=10s").WaitAsync(TimeSpan.FromMinutes(2))).ExitCode);
    }

    [Theory]
    [InlineData("get things -o name", "gadget.example.com/g\n")]
    [InlineData("get cm one -o yaml -o name -n other -n default", "configmap/one\n")]
    [InlineData("get cm one -o custom-columns=N:metadata.name,L:.metadata.labels --no-headers", "one   map[app:web id:one]\n")]
    [InlineData("get cm -o jsonpath={.items[1,0].metadata.name}", "two one")]
    [InlineData("get things g -o yaml", "spec:\n  ip: 10.96.0.5\n  key2: \"1.5\"\n  key10: a\n  time: \"12:30\"\n")]
    public async Task Output_is_that_of_kubectl(string line, string end) =>
        Assert.EndsWith(end, (await MkAsync(line)).Output, StringComparison.Ordinal);

    [Fact]
    public async Task An_index_beyond_the_list_is_an_error()
    {
        var run = await MkAsync("get cm -l id=none -o jsonpath={.items[0].metadata.name}");
        Assert.Equal(1, run.ExitCode);
        Assert.Contains("array index out of bounds: index 0, length 0", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verbosity_shows_the_requests_but_not_the_token()
    {
        var run = await MkAsync("get cm one -o name -v 8 --token=secret-text");
        Assert.Equal("configmap/one\n", run.Output);
        Assert.Contains($"\"Response\" verb=\"GET\" url=\"http://127.0.0.1:{Api.Port}/api/v1/namespaces/default/configmaps/one\" status=\"200 OK\"",
            run.Error, StringComparison.Ordinal);
        Assert.Contains("log-level", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret-text", run.Error, StringComparison.Ordinal);
    }
}
