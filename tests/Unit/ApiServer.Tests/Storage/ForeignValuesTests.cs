using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed class ForeignValuesTests
{
    [Fact]
    public void WhatKubernetesHasStoredIsServedAsKubernetesServesIt() => Assert.All(
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Storage/testdata/stored-by-kubernetes.txt")).Skip(1).Chunk(2), lines =>
        {
            JsonNode expected = JsonNode.Parse(lines[1])!;
            expected["metadata"]!["resourceVersion"] = "1";
            ResourceDescriptor resource = Resource((string)expected["apiVersion"]!, (string)expected["kind"]!);

            ReadOnlyMemory<byte> value = ForeignValues.ToOwnForm(resource, Convert.FromBase64String(lines[0]));

            JsonObject served = ObjectCodec.Decode(resource, "ns/a", value.Span, 1).Parse();
            Assert.True(JsonNode.DeepEquals(expected, served), served.ToJsonString());
        });

    [Fact]
    public void JsonOfABetaVersionIsServedAsV1AndOtherJsonIsNotCopied()
    {
        ResourceDescriptor classes = Resource("resource.k8s.io/v1", "DeviceClass");

        ReadOnlyMemory<byte> own = ForeignValues.ToOwnForm(classes, """{"apiVersion":"resource.k8s.io/v1beta2"}"""u8.ToArray());

        Assert.Equal("""{"apiVersion":"resource.k8s.io/v1"}""", Encoding.UTF8.GetString(own.Span));
        Assert.True(own.Equals(ForeignValues.ToOwnForm(classes, own)));
    }

    [Theory]
    [InlineData("k8s\0")]
    [InlineData("k8s\0\n\u007f")]
    public void DamagedProtobufIsNotAnErrorOfTheClient(string stored) =>
        Assert.Throws<JsonException>(() => ForeignValues.ToOwnForm(StoredObjects.ConfigMaps, Encoding.UTF8.GetBytes(stored)));

    private static ResourceDescriptor Resource(string apiVersion, string kind) =>
        ResourceTable.All.Single(r => r.GroupVersion == apiVersion && r.Kind == kind);
}
