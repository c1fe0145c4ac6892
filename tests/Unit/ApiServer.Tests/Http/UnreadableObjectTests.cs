using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ApiServer.Tests.Http;

/// <summary>What came into the store by another way, or before there was a limit.</summary>
public sealed class UnreadableObjectTests
{
    private static readonly string Deep = new string('[', JsonLimits.ObjectDepth * 2) + new string(']', JsonLimits.ObjectDepth * 2);

    [Fact]
    public void AnObjectDeeperThanAllowedIsServedAndCanBeChanged()
    {
        StoredObject stored = Stored("\"containers\":[]", Deep);

        Assert.Equal("p", (string?)stored.Parse()["metadata"]!["name"]);
        Assert.NotNull(ObjectCodec.Encode(StoredObjects.Pods, stored.Parse()));
        Assert.NotEmpty(YamlText.From(stored.Json));
        Assert.Equal("p", (string?)Rows([stored])[0]!["cells"]![0]);
    }

    [Fact]
    public void AnObjectThatItsPrinterCannotReadIsStillARow()
    {
        JsonArray rows = Rows([Stored("\"containers\":5", "1"), StoredObjects.Pod("q", "n")]);

        Assert.Equal(["p", "q"], rows.Select(r => (string?)r!["cells"]![0]));
        Assert.Single(rows.Select(r => r!["cells"]!.AsArray().Count).Distinct());
    }

    [Theory]
    [InlineData(StatusCode.InvalidArgument, "etcdserver: request is too large", 413)]
    [InlineData(StatusCode.ResourceExhausted, "grpc: received message larger than max (3000000 vs. 2097152)", 413)]
    [InlineData(StatusCode.ResourceExhausted, "etcdserver: too many requests", 429)]
    public void WhatTheStoreNeverTakesIsNotToBeTriedAgain(StatusCode status, string detail, int code) =>
        Assert.Equal(code, StoreErrors.ToStatus(new RpcException(new Status(status, detail)), write: true).Code);

    [Fact]
    public void WarningsAreBoundedTogether()
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "pods");
        for (int i = 0; i < 100_000; i++)
            context.AddWarning($"spec.containers[0].env[{i}].name: duplicate name");

        Assert.InRange(context.Warnings.Sum(w => w.Length), 1000, ApiLimits.WarningText + 256);
    }

    private static StoredObject Stored(string spec, string unknown) => ObjectCodec.Decode(
        StoredObjects.Pods,
        "default/p",
        Encoding.UTF8.GetBytes($$"""{"metadata":{"name":"p","namespace":"default"},"spec":{{{spec}}},"unknown":{{unknown}}}"""),
        5);

    private static JsonArray Rows(IReadOnlyList<StoredObject> objects)
    {
        var output = new ArrayBufferWriter<byte>();
        var table = new ResponseFormat { Form = ObjectForm.Table };
        new ObjectWriter(StoredObjects.Pods, table, IncludeObject.Metadata, new FixedTime(Requests.Now)).WriteList(output,
            objects, 5, null, null);
        return JsonNode.Parse(output.WrittenSpan, documentOptions: new JsonDocumentOptions { MaxDepth = 1000 })!["rows"]!.AsArray();
    }
}
