using System.Text.Json.Nodes;

namespace MiniKube.Mk.Tests.Debugging;

[Collection(ApiCommandTests.Collection)]
public sealed class DebugTests : ApiCommandTests
{
    private const string Pod = """
        {"apiVersion": "v1", "kind": "Pod",
         "metadata": {"name": "web", "namespace": "default", "uid": "1", "labels": {"a": "b"}, "annotations": {"c": "d"}},
         "spec": {"nodeName": "n1", "initContainers": [{"name": "init", "image": "i"}], "ephemeralContainers": [{"name": "old"}],
                  "containers": [{"name": "app", "image": "app", "args": ["x"], "livenessProbe": {"exec": {"command": ["l"]}}}]},
         "status": {"phase": "Running", "ephemeralContainerStatuses": [{"name": "d", "state": {"running": {}}}]}}
        """;

    [Fact]
    public async Task An_ephemeral_container_is_added_after_the_earlier_ones()
    {
        var (exitCode, output, _) = await DebugAsync("web --image=busybox -c d --target=app --env=A=b,C= -- sh -c x");
        Assert.Equal(0, exitCode);
        Assert.StartsWith("Targeting container \"app\".", output, StringComparison.Ordinal);
        Assert.Equal("/api/v1/namespaces/default/pods/web/ephemeralcontainers?fieldManager=kubectl", Assert.Single(Changes()).Path);
        AssertSent("""
            {"spec": {"$setElementOrder/ephemeralContainers": [{"name": "old"}, {"name": "d"}], "ephemeralContainers": [
              {"name": "d", "image": "busybox", "command": ["sh", "-c", "x"], "env": [{"name": "A", "value": "b"}, {"name": "C"}],
               "resources": {}, "securityContext": {"capabilities": {"add": ["SYS_PTRACE"]}}, "targetContainerName": "app",
               "terminationMessagePolicy": "File"}]}}
            """, sent => sent);
    }

    [Theory]
    [InlineData("baseline", "null")]
    [InlineData("sysadmin", """{"privileged": true}""")]
    [InlineData("netadmin", """{"capabilities": {"add": ["NET_ADMIN", "NET_RAW"]}}""")]
    [InlineData("restricted", """
        {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}, "runAsNonRoot": true,
         "seccompProfile": {"type": "RuntimeDefault"}}
        """)]
    public async Task The_profile_sets_the_privileges(string profile, string context)
    {
        var (_, output, _) = await DebugAsync($"web --image=busybox --profile={profile}");
        Assert.Matches("^Defaulting debug container name to debugger-[a-z0-9]{5}\\.\n$", output);
        AssertSent(context, sent => sent["spec"]!["ephemeralContainers"]![0]!["securityContext"]);
    }

    [Fact]
    public async Task A_copy_has_no_labels_probes_or_node()
    {
        await DebugAsync("web --copy-to=copy -c app -- sh");
        AssertSent("""
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "copy", "namespace": "default"}, "status": {},
             "spec": {"initContainers": [{"name": "init", "image": "i"}], "shareProcessNamespace": true, "containers": [
               {"name": "app", "image": "app", "command": ["sh"], "securityContext": {"capabilities": {"add": ["SYS_PTRACE"]}}}]}}
            """, sent => sent);
    }

    [Fact]
    public async Task Flags_choose_what_a_copy_keeps()
    {
        await DebugAsync("web --copy-to=copy -c d --image=b --set-image=*=new --profile=baseline --same-node --share-processes=false "
            + "--keep-labels --keep-annotations --keep-liveness --keep-init-containers=false");
        AssertSent("""
            {"apiVersion": "v1", "kind": "Pod", "status": {},
             "metadata": {"name": "copy", "namespace": "default", "labels": {"a": "b"}, "annotations": {"c": "d"}},
             "spec": {"nodeName": "n1", "shareProcessNamespace": false, "containers": [
               {"name": "app", "image": "new", "args": ["x"], "livenessProbe": {"exec": {"command": ["l"]}}},
               {"name": "d", "image": "b", "resources": {}, "terminationMessagePolicy": "File"}]}}
            """, sent => sent);
    }

    [Theory]
    [InlineData(201, "POST DELETE")]
    [InlineData(409, "POST")]
    public async Task The_original_is_deleted_only_after_its_copy_exists(int code, string methods)
    {
        await DebugAsync("web --copy-to=copy --image=b --replace", code);
        Assert.Equal(methods, string.Join(' ', Changes().Select(change => change.Method)));
    }

    [Fact]
    public async Task A_node_gets_a_pod_with_its_namespaces_and_files()
    {
        ServeKind("", "Node", new() { ["pods"] = Pod });
        var (_, output, _) = await RunAsync("debug", "node/n1", "--image=b");
        Assert.Matches("^Creating debugging pod node-debugger-n1-[a-z0-9]{5} with container debugger on node n1\\.\n$", output);
        AssertSent("""
            {"nodeName": "n1", "restartPolicy": "Never", "hostIPC": true, "hostNetwork": true, "hostPID": true,
             "tolerations": [{"operator": "Exists"}], "volumes": [{"name": "host-root", "hostPath": {"path": "/"}}],
             "containers": [{"name": "debugger", "image": "b", "resources": {}, "terminationMessagePolicy": "File",
                             "volumeMounts": [{"name": "host-root", "mountPath": "/host"}]}]}
            """, sent => sent["spec"]);
    }

    [Fact]
    public async Task The_debug_container_is_attached_although_its_pod_is_not_ready()
    {
        ServeKind("", "Pod", new() { ["web"] = Pod });
        var others = Api.Handler;
        Api.Handler = async (http, body) =>
        {
            if (!http.WebSockets.IsWebSocketRequest) await others(http, body);
            else await (await http.WebSockets.AcceptWebSocketAsync("v5.channel.k8s.io")).CloseOutputAsync(default, null, default);
        };
        await RunAsync("debug", "web", "--image=b", "-c", "d", "--attach");
        Assert.Contains(Api.Requests, r => r.Path == "/api/v1/namespaces/default/pods/web/attach?container=d&stdout=true&stderr=true");
    }

    [Theory]
    [InlineData("web", "you must specify --image when not using --copy-to.")]
    [InlineData("--image=b", "NAME or filename is required for debug")]
    [InlineData("web --image=B", "invalid image name \"B\": invalid reference format")]
    [InlineData("web --image=b --replace", "--replace may only be used with --copy-to.")]
    [InlineData("web --image=b --replace --copy-to=", "--replace may only be used with --copy-to.")]
    [InlineData("web --image=b --profile=root", "unknown profile: root")]
    [InlineData("web --image=b -t", "-i/--stdin is required for containers with -t/--tty=true")]
    [InlineData("web --copy-to=c", "you must specify --image, --set-image or command arguments.")]
    [InlineData("web --copy-to=c -c nope -- sh", "you must specify image when creating new container")]
    [InlineData("web --copy-to=c --image=b --target=app", "--target is incompatible with --copy-to. Use --share-processes instead.")]
    public async Task Mistakes_are_refused_in_the_words_of_kubectl(string line, string message)
    {
        Assert.Equal((1, "", $"error: {message}\n"), await DebugAsync(line));
        Assert.Empty(Changes());
    }

    private Task<(int ExitCode, string Output, string Error)> DebugAsync(string line, int codeOfCreation = 201)
    {
        ServeKind("", "Pod", new() { ["web"] = Pod });
        var others = Api.Handler;
        Api.Handler = (http, body) => http.Request.Method == "POST" ? FakeApi.JsonAsync(http, body, codeOfCreation) : others(http, body);
        return RunExactlyAsync(["debug", KubeconfigFlag, .. line.Split(' ')]);
    }

    private void AssertSent(string expected, Func<JsonNode, JsonNode?> part)
    {
        var sent = part(JsonNode.Parse(Assert.Single(Changes()).Body)!);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), sent), sent?.ToJsonString());
    }
}
