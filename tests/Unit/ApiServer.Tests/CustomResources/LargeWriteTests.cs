using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>A large write is converted to all served versions. Their names say what the webhook does.</summary>
public sealed class LargeWriteTests
{
    [Theory]
    [InlineData("fails")]
    [InlineData("hangs")]
    public async Task A_broken_version_prevents_neither_the_write_nor_the_check_of_the_others(string version)
    {
        await WriteAsync(version);
        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => WriteAsync(version, "grows"))).Code);
    }

    [Fact]
    public async Task What_a_webhook_returns_counts_towards_the_memory_of_the_user()
    {
        var form = new StoredForm("things", obj => obj, obj => obj) { Converter = new Converter(new()) };
        await Assert.ThrowsAsync<StatusException>(async () => await (ConfigMapResource.Descriptor with { StoredAs = form })
            .ToStoredAsync(Requests.Json("""{"metadata":{}}"""), TimeProvider.System, default, Features.NoMemory));
    }

    private static async Task WriteAsync(params string[] versions)
    {
        var time = new FakeTimeProvider();
        var form = new StoredForm("things", obj => obj, obj => obj) { Converter = new Converter(time), ServedVersions = versions };
        var document = Requests.Json($$"""{"metadata":{},"spec":"{{new string('x', 40_000)}}"}""");
        await (ConfigMapResource.Descriptor with { StoredAs = form }).ToStoredAsync(document, time, default);
    }

    private sealed class Converter(FakeTimeProvider time) : IVersionConverter
    {
        public string StoredVersion => "v1";

        public Task<IReadOnlyList<JsonObject>> ConvertAsync(IReadOnlyList<JsonObject> objects, string apiVersion,
            CancellationToken cancellationToken)
        {
            if (apiVersion == "hangs")
            {
                time.Advance(TimeSpan.FromSeconds(3));
                cancellationToken.ThrowIfCancellationRequested();
                Assert.Fail("the write is still waiting");
            }

            return apiVersion == StoredVersion
                ? Task.FromResult(objects)
                : throw ApiErrors.InternalError(apiVersion, new WebhookException(apiVersion) { IsTooLarge = apiVersion == "grows" });
        }
    }
}
