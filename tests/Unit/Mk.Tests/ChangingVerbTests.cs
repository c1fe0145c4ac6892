namespace MiniKube.Mk.Tests;

/// <summary>The writes of the verbs. The expected ones are kubectl's.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class ChangingVerbTests : SmallClusterTests
{
    private const string Order = """{"$setElementOrder/containers":[{"name":"web"},{"name":"side"}],"containers":""";
    private const string One = "{apiVersion: v1, kind: ConfigMap, metadata: {name: one}, data: {a: b}}";

    public ChangingVerbTests() => Add("""
        {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {initContainers: [{name: setup, image: new}],
          containers: [{name: web, image: old, env: [{name: A, value: a}, {name: B, value: b}]}, {name: side, image: old}]}}
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, uid: d, annotations: {kubernetes.io/change-cause: second,
          deployment.kubernetes.io/revision: "2"}}, spec: {template: {spec: {containers: [{name: c, image: "2"}]}}}}
        ---
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: d1, ownerReferences: [{uid: d}], annotations: {kubernetes.io/change-cause: first,
          deployment.kubernetes.io/revision: "1"}}, spec: {template: {spec: {containers: [{name: c, image: "1"}]}}}}
        ---
        {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: new}}
        ---
        {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: bad}, status: {conditions: [{type: Denied}]}}
        """);

    [Theory]
    [InlineData("set image po/p side=new setup=new", """[{"image":"new","name":"side"}]""")]
    [InlineData("set resources po/p -c s*e --limits=cpu=0.5", """[{"name":"side","resources":{"limits":{"cpu":"500m"}}}]""")]
    [InlineData("set env po/p -c web C=c A-",
        """[{"$setElementOrder/env":[{"name":"B"},{"name":"C"}],"env":[{"name":"C","value":"c"},{"$patch":"delete","name":"A"}],"name":"web"}]""")]
    [InlineData("set env po/p -c side --from cm/one --prefix X_",
        """[{"env":[{"name":"X_LOG_LEVEL","valueFrom":{"configMapKeyRef":{"key":"log-level","name":"one"}}}],"name":"side"}]""")]
    public async Task Set_patches_only_what_differs_and_keeps_the_order(string line, string containers)
    {
        Assert.Equal(0, (await MkAsync(line)).ExitCode);
        Assert.Equal($"{{\"spec\":{Order}{containers}}}}}", Assert.Single(Changes()).Body);
    }

    [Fact]
    public async Task Set_env_lists_and_keeps_existing_values_if_asked_to()
    {
        Assert.Equal("# Pod p, container web\nA=a\nB=b\n", (await MkAsync("set env po/p -c web --list")).Output);
        Assert.Equal("error: pods/p 'A' already has a value (a), and --overwrite is false\n",
            (await MkAsync("set env po/p A=b --overwrite=false")).Error);
        Assert.Empty(Changes());
    }

    [Theory]
    [InlineData("--grace-period=-1", "")]
    [InlineData("--grace-period=0", "\"gracePeriodSeconds\":1,")]
    [InlineData("--force", "\"gracePeriodSeconds\":0,")]
    public async Task A_negative_grace_period_is_left_to_the_pod(string flag, string member)
    {
        var run = await MkAsync($"delete po p --wait=false {flag}");
        Assert.EndsWith("deleted from default namespace\n", run.Output, StringComparison.Ordinal);
        Assert.Equal($$"""{"apiVersion":"v1",{{member}}"kind":"DeleteOptions","propagationPolicy":"Background"}""",
            Assert.Single(Changes()).Body);
    }

    [Theory]
    [InlineData("annotate cm one a=b", "kubectl-annotate")]
    [InlineData("rollout restart deployment/d", "kubectl-rollout")]
    [InlineData("rollout undo deployment/d --to-revision 1", "kubectl")]
    [InlineData("cordon n1", "kubectl")]
    public async Task The_field_manager_is_that_of_kubectl(string line, string manager)
    {
        await MkAsync(line);
        Assert.EndsWith($"?fieldManager={manager}", Assert.Single(Changes()).Path, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Undo_restores_the_change_cause()
    {
        await MkAsync("rollout undo deployment/d --to-revision 1");
        Assert.Contains("""{"deployment.kubernetes.io/revision":"2","kubernetes.io/change-cause":"first"}""", Assert.Single(Changes()).Body,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_is_approved_unless_it_has_been_denied()
    {
        Assert.Equal(
            (1, "certificatesigningrequest.certificates.k8s.io/new approved\n",
                "error: certificate signing request \"bad\" is already Denied\n"),
            await MkAsync("certificate approve bad new"));
        Assert.Equal("PUT new/approval", Writes());
        Assert.Contains("\"reason\":\"KubectlApprove\",\"status\":\"True\",\"type\":\"Approved\"", Changes()[0].Body,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replace_updates_the_whole_object() =>
        Assert.Equal(("configmap/one replaced\n", "PUT configmaps/one"), ((await MkAsync("replace -f DIR", One)).Output, Writes()));

    [Theory]
    [InlineData("{kind: [", "1.yaml")]
    [InlineData(One, "configmap/one twice")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: p}, typo: 1}", "unknown field")]
    public async Task A_forced_replacement_deletes_nothing_if_a_file_is_wrong(string other, string error)
    {
        Intercept = http => http.Request.Path.Value!.EndsWith("/pods", StringComparison.Ordinal)
            ? FakeApi.StatusAsync(http, 400, "BadRequest", "unknown field")
            : null;
        var run = await MkAsync("replace --force -f DIR", One, other);
        Assert.Equal(1, run.ExitCode);
        Assert.All(Changes(), write => Assert.EndsWith("dryRun=All", write.Path, StringComparison.Ordinal));
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_whose_successor_is_refused_is_restored()
    {
        Intercept = http => (http.Request.Method, Changes().Count) switch
        {
            ("POST", 1) => FakeApi.StatusAsync(http, 409, "AlreadyExists", "the dry run"),
            ("GET", 2) => FakeApi.StatusAsync(http, 404, "NotFound", "deleted"),
            ("POST", 3) => FakeApi.StatusAsync(http, 403, "Forbidden", "refused by a policy"),
            _ => null,
        };
        Assert.Equal(
            "Warning: the former configmap/one has been restored\nError from server (Forbidden): refused by a policy\n",
            (await MkAsync("replace --force -f DIR", One)).Error);
        Assert.Contains("log-level", Changes()[3].Body, StringComparison.Ordinal);
    }
}
