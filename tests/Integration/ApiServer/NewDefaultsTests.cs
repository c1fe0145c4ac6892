namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>An object that 0.3.0 has stored is read with the defaults of Kubernetes 1.37, so writing it back changes nothing.</summary>
public sealed class NewDefaultsTests
{
    [Theory]
    [InlineData("/apis/storage.k8s.io/v1/csidrivers", "/registry/csidrivers/a", "spec: {}", "\"preventPodSchedulingIfMissing\":false")]
    [InlineData("/apis/apps/v1/namespaces/default/statefulsets", "/registry/statefulsets/default/a",
        "spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}",
        "\"maxUnavailable\":1")]
    public async Task A_stored_object_is_read_with_a_newer_default(string collection, string key, string spec, string field)
    {
        await using var api = await ServerWithStore.StartAsync();
        var created = await api.PostAsync($"{collection}?dryRun=All", $"metadata: {{name: a}}\n{spec}");
        var current = created.Body.ToJsonString();
        var older = current.Replace($",{field}", "", StringComparison.Ordinal).Replace($"{field},", "", StringComparison.Ordinal);
        Assert.NotEqual(current, older);
        await api.StoreAsync(key, older);

        var listed = await api.Server.GetAsync(collection);
        var read = await api.Server.GetAsync($"{collection}/a");
        var written = await api.Server.SendAsync(HttpMethod.Put, $"{collection}/a", read.Body);

        Assert.Contains(field, listed.Body.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains(field, read.Body.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal((200, read.Version), (written.Code, written.Version));
    }
}
