using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace MiniKube.Testing.Tests.Faults;

public sealed class RequestFaultTests(BareCluster shared) : FaultTest(shared)
{
    private const string MergePatch = "application/merge-patch+json";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_response_is_lost_only_if_the_write_was_applied(int http)
    {
        var version = http == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        await Victim.AddAsync("a");
        await using var fault = await Victim.InjectAsync(Fault.LoseResponse().Times(1));
        Assert.Equal(409, await Victim.SendAsync("POST", Victim.Path, Victim.Body("a"), version: version));
        Assert.Equal(201, await Victim.SendAsync("POST", $"{Victim.Path}?dryRun=All", Victim.Body("b"), version: version));
        Assert.Equal(0, await Victim.SendAsync("POST", Victim.Path, Victim.Body("b"), version: version));
        Assert.Equal("c", (await Victim.WriteAsync("c")).Metadata.Name);
        Assert.Equal(("a b c", 1), (await Victim.StoredAsync(), (await fault.GetStatusAsync()).Fired));
    }

    [Theory]
    [InlineData(409, "PUT", "a", "application/json", """{"metadata": {"name": "a", "resourceVersion": "RV"}}""")]
    [InlineData(200, "PUT", "a", "application/json", """{"metadata": {"name": "a"}}""")]
    [InlineData(404, "PUT", "b", "application/json", """{"metadata": {"name": "b", "resourceVersion": "RV"}}""")]
    [InlineData(400, "PUT", "a", "application/json", """{"metadata": 7""")]
    [InlineData(409, "PATCH", "a", MergePatch, """{"metadata": {"resourceVersion": "RV"}}""")]
    [InlineData(200, "PATCH", "a", MergePatch, """{"data": {"resourceVersion": "RV"}}""")]
    [InlineData(409, "PATCH", "a", "application/json-patch+json", """[{"op":"replace","path":"/metadata/resourceVersion","value":"RV"}]""")]
    [InlineData(200, "PATCH", "a", "application/json-patch+json", """[{"op":"test","path":"/metadata/resourceVersion","value":"RV"}]""")]
    [InlineData(409, "PATCH", "a?fieldManager=m", "application/apply-patch+yaml",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, resourceVersion: 'RV'}}")]
    [InlineData(409, "DELETE", "a", "application/json", """{"preconditions": {"resourceVersion": "RV"}}""")]
    [InlineData(200, "DELETE", "a", "application/json", "{}")]
    public async Task Only_a_write_that_names_a_version_conflicts(int code, string method, string name, string type, string body)
    {
        var version = (await Victim.AddAsync("a")).Metadata.ResourceVersion;
        await using var fault = await Victim.InjectAsync(Fault.Conflict());
        body = body.Replace("RV", version, StringComparison.Ordinal);
        Assert.Equal(code, await Victim.SendAsync(method, $"{Victim.Path}/{name}", body, type));
    }

    [Theory]
    [InlineData(false, 200)]
    [InlineData(true, 409)]
    public async Task A_conflict_changes_the_version_only_if_asked(bool touch, int retried)
    {
        var map = await Victim.AddAsync("a");
        using var watch = await Victim.WatchAsync();
        await using var fault = await Victim.InjectAsync(Fault.Conflict(touch).Times(1));
        Assert.Equal(409, await Victim.CodeAsync(Victim.Client.CoreV1.ReplaceNamespacedConfigMapAsync(map, "a", Victim.Name)));
        Assert.Equal(retried, await Victim.CodeAsync(Victim.Client.CoreV1.ReplaceNamespacedConfigMapAsync(map, "a", Victim.Name)));
        await Victim.AddAsync("b");
        await watch.ExpectAsync(touch ? ["MODIFIED a", "ADDED b"] : ["ADDED b"]);
    }

    [Fact]
    public async Task A_held_response_arrives_at_the_release_and_other_requests_go_on()
    {
        await using var fault = await Victim.InjectAsync(Fault.HoldResponse().Times(1));
        var writing = Victim.WriteAsync("a");
        await fault.WaitUntilFiredAsync();
        await Victim.WriteAsync("b");
        Assert.Equal(("a b", false), (await Victim.StoredAsync(), writing.IsCompleted));
        await fault.ReleaseAsync();
        Assert.Equal("a", (await writing).Metadata.Name);
    }

    [Fact]
    public async Task Throttling_says_when_to_retry()
    {
        await using var fault = await Victim.InjectAsync(Fault.Throttle(TimeSpan.FromSeconds(7)).Times(1));
        var refusal = await Assert.ThrowsAsync<HttpOperationException>(() => Victim.ListAsync());
        Assert.Equal(HttpStatusCode.TooManyRequests, refusal.Response.StatusCode);
        Assert.Equal(["7"], refusal.Response.Headers["Retry-After"]);
        Assert.Equal("", await Victim.ListAsync());
    }

    [Fact]
    public async Task A_fault_selects_by_user_agent_verb_name_and_subresource()
    {
        await using var byName = await Victim.InjectAsync(Fault.Unavailable().ForUserAgent("manager").ForVerbs("create").On("cm", "web-*"));
        Assert.Equal(503, await Victim.SendAsync("POST", Victim.Path, Victim.Body("web-1"), agent: "manager/v1"));
        Assert.Equal(503, await Victim.SendAsync("POST", Victim.Path, """{"metadata": {"generateName": "web-"}}""", agent: "manager/v1"));
        Assert.Equal(201, await Victim.SendAsync("POST", Victim.Path, Victim.Body("db"), agent: "manager/v1"));
        Assert.Equal(201, await Victim.SendAsync("POST", Victim.Path, Victim.Body("web-1")));
        Assert.Equal(200, await Victim.SendAsync("GET", $"{Victim.Path}/web-1", agent: "manager/v1"));
        await using var bySubresource = await Victim.InjectAsync(Fault.Unavailable().On("ns/status"));
        Assert.Equal(503, await Victim.SendAsync("GET", "/api/v1/namespaces/default/status"));
        Assert.Equal(200, await Victim.SendAsync("GET", "/api/v1/namespaces/default"));
    }

    [Fact]
    public async Task Leases_count_only_if_they_are_named()
    {
        var leases = $"/apis/coordination.k8s.io/v1/namespaces/{Victim.Name}/leases";
        await using var any = await Victim.InjectAsync(Fault.CrashAfterWrite());
        await using var named = await Victim.InjectAsync(Fault.Unavailable().On("leases").AtWrite(2));
        Assert.Equal(201, await Victim.SendAsync("POST", leases, Victim.Body("a")));
        Assert.Equal(503, await Victim.SendAsync("POST", leases, Victim.Body("b")));
        Assert.Equal(201, await Victim.SendAsync("POST", leases, Victim.Body("b")));
        Assert.True((await any.GetStatusAsync()).IsWaiting);
    }

    [Fact]
    public async Task A_crash_cuts_off_everything_after_its_write()
    {
        using var watch = await OpenWatch.StartAsync(Victim, $"/api/v1/namespaces/{Victim.Name}/secrets?watch=true");
        using var socket = await OpenWatch.StartAsync(Victim, $"/api/v1/namespaces/{Victim.Name}/secrets?watch=true", WatchForm.WebSocket);
        await using var crash = await Victim.InjectAsync(Fault.CrashAfterWrite(2));
        var fired = crash.WaitUntilFiredAsync();
        await Victim.WriteAsync("a");
        Assert.Equal((0, 0), (await Victim.CodeAsync(Victim.WriteAsync("b")), await Victim.CodeAsync(Victim.WriteAsync("c"))));
        Assert.Equal(0, await Victim.SendAsync("GET", "/apis"));
        await watch.ExpectAsync("reset");
        await socket.ExpectAsync("reset");
        Assert.Equal(1, (await fired).Fired);
        await crash.ReleaseAsync();
        Assert.Equal("a b", await Victim.ListAsync());
    }

    [Fact]
    public async Task Of_concurrent_writes_exactly_the_first_are_applied()
    {
        await using var crash = await Victim.InjectAsync(Fault.CrashAfterWrite(3));
        var codes = await Task.WhenAll("abcdefghijkl".Select(name => Victim.CodeAsync(Victim.WriteAsync($"{name}"))));
        Assert.Equal((2, 3), (codes.Count(code => code == 200), (await Victim.StoredAsync()).Split(' ').Length));
    }

    [Fact]
    public async Task A_crash_can_wait_for_the_write_of_another_user()
    {
        await using var crash = await Victim.InjectAsync(Fault.CrashAfterWrite().AtWrite(1, "delete", user: "kubernetes-admin"));
        using var watch = await Victim.WatchAsync();
        await Victim.WriteAsync("a");
        await watch.ExpectAsync("ADDED a");
        await Victim.RemoveAsync("a");
        await watch.ExpectAsync("reset");
        Assert.Equal((0, 1), (await Victim.SendAsync("GET", Victim.Path), (await crash.GetStatusAsync()).Fired));
    }

    [Fact]
    public async Task Writes_that_change_nothing_can_be_left_out()
    {
        await Victim.AddAsync("a");
        await using var fault = await Victim.InjectAsync(Fault.LoseResponse().AtWrite(1).CountingOnlyChanges());
        Assert.Equal(200, await Victim.SendAsync("PATCH", $"{Victim.Path}/a", "{}", MergePatch));
        Assert.Equal(0, await Victim.SendAsync("PATCH", $"{Victim.Path}/a", """{"data": {"k": "v"}}""", MergePatch));
    }

    [Fact]
    public async Task A_service_account_is_a_client_and_cannot_add_faults()
    {
        var account = await Cluster.CreateServiceAccountAsync("operator", Victim.Name);
        using var client = account.Client();
        await using var fault = await Cluster.InjectAsync(account, Fault.Unavailable().On("selfsubjectreviews"));
        Assert.Equal(503, await Victim.CodeAsync(client.AuthenticationV1.CreateSelfSubjectReviewAsync(new V1SelfSubjectReview())));
        await using var ours = Machinery.Client.Rest.KubeClient.FromKubeConfig(account.KubeconfigPath);
        var response = await ours.Raw.SendAsync(HttpMethod.Delete, "/testing/faults", default, null, null, CancellationToken.None);
        Assert.Equal(HttpStatusCode.Forbidden, response.Status);
    }

    [Fact]
    public async Task A_wait_that_fails_says_why()
    {
        await using var fault = await Victim.InjectAsync(Fault.CrashAfterWrite(5));
        var error = await Assert.ThrowsAsync<TimeoutException>(() => fault.WaitUntilFiredAsync(timeout: TimeSpan.FromMilliseconds(50)));
        Assert.Equal($"The fault \"crash --at-write=5\" for {Victim.Name} has fired 0 times, not 1. Its write has not come.",
            error.Message);
    }

    [Theory]
    [InlineData("lag --resource=nothings", "doesn't have a resource type \"nothings\"")]
    [InlineData("lag --resource=pods/status", "pods/status cannot be watched")]
    [InlineData("lag --delay=soon", "delay must be a duration")]
    [InlineData("lag --verbs=get", "verbs does not apply to the fault \"lag\"")]
    [InlineData("rewind --revision=999999999", "is in the future")]
    [InlineData("conflict --verbs=create", "verbs: unsupported value \"create\"")]
    [InlineData("conflict --resource=pods/size", "pods has no subresource \"size\"")]
    [InlineData("throttle --retry-after=1500ms", "whole number of seconds")]
    [InlineData("unavailable --resource=nodes --namespace=a", "nodes is not namespaced")]
    [InlineData("unavailable --times=0", "times must be at least 1")]
    [InlineData("unavailable --name=a*b", "* is only allowed at the end")]
    [InlineData("crash --at-verb=create", "need atWrite")]
    public async Task A_fault_that_cannot_be_honoured_is_refused(string fault, string message)
    {
        var error = await Assert.ThrowsAsync<TestClusterException>(() => Victim.InjectAsync(Fault.Parse(fault)));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }
}
