namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>The option <c>ignoreStoreReadErrorWithClusterBreakingPotential</c>.</summary>
public sealed class UnsafeDeleteTests
{
    private const string All = "/api/v1/namespaces/default/configmaps";
    private const string Unsafely = "?ignoreStoreReadErrorWithClusterBreakingPotential=true";

    [Theory]
    [InlineData("k8s:enc:aesgcm:v1:lost:bytes")]
    [InlineData("{not json")]
    public async Task It_removes_a_value_that_cannot_be_read(string value)
    {
        await using var api = await ServerWithStore.StartAsync();
        await api.StoreAsync("/registry/configmaps/default/a", value);

        Assert.Equal(200, await DeleteAsync(api, $"{All}/a{Unsafely}&dryRun=All"));
        Assert.Equal(200, await DeleteAsync(api, $"{All}/a{Unsafely}"));
        Assert.Equal(404, await DeleteAsync(api, $"{All}/a{Unsafely}"));
        await api.Server.CreateConfigMapAsync("a");
    }

    [Fact]
    public async Task It_removes_nothing_else_and_needs_a_verb_of_its_own()
    {
        await using var api = await ServerWithStore.StartAsync();
        await api.Server.CreateConfigMapAsync("good");
        await api.StoreAsync("/registry/configmaps/default/bad", "{not json");
        await api.GrantAsync("{apiGroups: [''], resources: [configmaps], verbs: [get, delete]}");

        Assert.Equal(409, await DeleteAsync(api, $"{All}/good{Unsafely}"));
        Assert.Equal(422, await DeleteAsync(api, $"{All}/bad{Unsafely}&gracePeriodSeconds=0"));
        Assert.Equal(422, await DeleteAsync(api, All + Unsafely));
        api.Server.Impersonate("alice");
        Assert.Equal(403, await DeleteAsync(api, $"{All}/bad{Unsafely}"));
        Assert.Equal(200, (await api.Server.GetAsync($"{All}/good")).Code);
    }

    private static async Task<int> DeleteAsync(ServerWithStore api, string path) =>
        (await api.Server.SendAsync(HttpMethod.Delete, path)).Code;
}
