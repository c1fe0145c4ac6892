using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed class ObjectCodecTests
{
    [Theory]
    [InlineData("""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","labels":{"x":"y"}},"data":{"k":"v"}}""")]
    [InlineData("""{ "metadata" : { "labels" : {"x":"y"} , "name":"a" }, "kind":"ConfigMap"}""")]
    [InlineData("""{"data":{"metadata":"no"},"metadata":{"resourceVersion":"3","labels":{"x":"y"}}}""")]
    public void TheRevisionIsSplicedIntoMetadata(string stored)
    {
        StoredObject obj = ObjectCodec.Decode(StoredObjects.ConfigMaps, "ns/a", Encoding.UTF8.GetBytes(stored), 42);

        JsonObject json = obj.Parse();
        Assert.Equal("42", (string?)json["metadata"]!["resourceVersion"]);
        json["metadata"]!.AsObject().Remove("resourceVersion");
        JsonObject expected = JsonNode.Parse(stored)!.AsObject();
        expected["metadata"]!.AsObject().Remove("resourceVersion");
        Assert.True(JsonNode.DeepEquals(expected, json));
        Assert.Equal(("ns", "a", 42), (obj.Namespace, obj.Name, obj.ResourceVersion));
        Assert.Equal("y", obj.Labels["x"]);
    }

    [Theory]
    [InlineData("{\"metadata\":{\"name\":\"a\"},\"data\":{\"k\":\"1\\n2\"}}\n")]
    [InlineData("\n{\r\n \"metadata\": {\n\n\"name\":\"a\"},\r\"data\":{\"k\":\n\"1\\n2\"}\n}\r\n \t")]
    [InlineData("{\"metadata\":{\"resourceVersion\":\"3\"},\n\"data\":{\n\"k\":\"1\\n2\"}}\n")]
    public void StoredLineBreaksCannotSplitAWatchEvent(string stored)
    {
        byte[] value = Encoding.UTF8.GetBytes(stored);
        ResourceDescriptor resource = StoredObjects.ConfigMaps;

        Assert.All([ObjectCodec.Decode(resource, "ns/a", value, 7).Json, ObjectCodec.Read(resource, value, 7).Json], json =>
        {
            Assert.DoesNotContain(json, b => b is (byte)'\n' or (byte)'\r');
            Assert.Equal("1\n2", (string?)JsonNode.Parse(json)!["data"]!["k"]);
        });
    }

    [Theory]
    [InlineData("""{"metadata":{},"spec":{"nodeName":"n1"},"status":{"phase":"Running"}}""")]
    [InlineData("""{"spec":{"nodeName":"n1"}, "metadata" : { "labels":{"a":"}"} } ,"status":{"phase":"Running"}}""")]
    public void FieldsAreReadBeforeAndAfterTheMetadata(string stored)
    {
        StoredObject pod = ObjectCodec.Decode(StoredObjects.Pods, "ns/a", Encoding.UTF8.GetBytes(stored), 7);

        Assert.Contains("n1", pod.Fields);
        Assert.Contains("Running", pod.Fields);
    }

    [Fact]
    public void NoKindReadsASelectableFieldFromMetadata() => Assert.DoesNotContain(
        ResourceTable.All.SelectMany(r => r.Strategy.SelectableFields.Keys), key => key.StartsWith("metadata", StringComparison.Ordinal));

    [Fact]
    public void EmptyMetadataTakesTheRevisionToo()
    {
        StoredObject obj = ObjectCodec.Decode(StoredObjects.ConfigMaps, "ns/a", """{"metadata":{}}"""u8, 7);

        Assert.Equal("""{"metadata":{"resourceVersion":"7"}}""", Encoding.UTF8.GetString(obj.Json));
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("""{"metadata":""")]
    [InlineData("""{"metadata":{"name":"a"},"data":{"k":""")]
    [InlineData("""{"metadata":{"name":"a"}}}""")]
    [InlineData("k8s\0")]
    public void WhatIsNoObjectIsRefused(string stored) =>
        Assert.ThrowsAny<JsonException>(() => ObjectCodec.Decode(StoredObjects.ConfigMaps, "ns/a", Encoding.UTF8.GetBytes(stored), 1));

    [Theory]
    [InlineData("")]
    [InlineData("\"resourceVersion\":\"3\",")]
    public void AnObjectCanBeShownAtALaterRevision(string version)
    {
        var stored = $$"""{"data":{"resourceVersion":"x"},"metadata":{{{version}}"name":"a"},"immutable":true}""";
        StoredObject obj = ObjectCodec.Decode(StoredObjects.ConfigMaps, "ns/a", Encoding.UTF8.GetBytes(stored), 9);

        StoredObject later = ObjectCodec.AtRevision(obj, 1234);

        JsonObject expected = obj.Parse();
        expected["metadata"]!["resourceVersion"] = "1234";
        Assert.True(JsonNode.DeepEquals(expected, later.Parse()));
        Assert.Equal(1234, later.ResourceVersion);
    }

    [Fact]
    public void TheResourceVersionIsNotStored()
    {
        JsonObject obj = StoredObjects.ConfigMap("ns", "a", 9).Parse();

        Assert.DoesNotContain("resourceVersion", Encoding.UTF8.GetString(ObjectCodec.Encode(StoredObjects.ConfigMaps, obj)),
            StringComparison.Ordinal);
        Assert.Equal("9", (string?)obj["metadata"]!["resourceVersion"]);
    }

    [Fact]
    public void EventsAreStoredInTheCoreForm()
    {
        ResourceDescriptor events = ResourceTable.All.Single(r => r is { Group: "events.k8s.io", Resource: "events" });
        var obj = new JsonObject
        {
            ["apiVersion"] = "events.k8s.io/v1",
            ["kind"] = "Event",
            ["metadata"] = new JsonObject { ["name"] = "e" },
            ["note"] = "hello",
        };

        JsonObject stored = JsonNode.Parse(ObjectCodec.Encode(events, obj))!.AsObject();
        Assert.Equal(("v1", "hello"), ((string?)stored["apiVersion"], (string?)stored["message"]));
        Assert.Equal("hello", (string?)ObjectCodec.Decode(events, "ns/e", ObjectCodec.Encode(events, obj), 1).Parse()["note"]);
    }

    [Theory]
    [InlineData("", "pods", "/registry/pods/")]
    [InlineData("", "services", "/registry/services/specs/")]
    [InlineData("", "endpoints", "/registry/services/endpoints/")]
    [InlineData("", "nodes", "/registry/minions/")]
    [InlineData("", "replicationcontrollers", "/registry/controllers/")]
    [InlineData("events.k8s.io", "events", "/registry/events/")]
    [InlineData("coordination.k8s.io", "leases", "/registry/leases/")]
    [InlineData("networking.k8s.io", "ingresses", "/registry/ingress/")]
    public void KeysLieWhereKubernetesPutsThem(string group, string resource, string folder) =>
        Assert.Equal(folder,
            new StorageKeys("/registry").Folder(ResourceTable.All.Single(r => r.Group == group && r.Resource == resource)));
}
