using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ApiServer.Tests.Http;

/// <summary>Some clients and scripts compare the text of a response.</summary>
public sealed class JsonFormTests
{
    private const string Head = "{\"kind\":\"ConfigMap\",\"apiVersion\":\"v1\"";

    [Fact]
    public async Task A_status_has_the_text_of_Kubernetes()
    {
        StatusException error = ApiErrors.NotFound(new GroupResource("apps", "deployments"), "web");

        Assert.Equal(
            """{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"deployments.apps \"web\" not found","""
            + "\"reason\":\"NotFound\",\"details\":{\"name\":\"web\",\"group\":\"apps\",\"kind\":\"deployments\"},\"code\":404}\n",
            await TextAsync(request => ObjectResponse.WriteErrorAsync(request.Http, error)));
    }

    [Theory]
    [InlineData("""{"apiVersion":"v1","kind":"ConfigMap"}""", "}")]
    [InlineData("""{"kind":"ConfigMap","apiVersion":"v1","a":1}""", ""","a":1}""")]
    [InlineData("""{"apiVersion":"v1","data":{"kind":"a,"},"kind":"ConfigMap","b":[]}""", ""","data":{"kind":"a,"},"b":[]}""")]
    [InlineData("""{ "a":"," , "kind":"ConfigMap" , "b":2, "c":3 , "apiVersion":"v1" }""", ""","a":",","b":2, "c":3 }""")]
    public async Task An_object_begins_with_its_kind_and_ends_with_a_newline(string stored, string rest) =>
        Assert.Equal($"{Head}{rest}\n", await ObjectAsync(stored));

    [Fact]
    public async Task So_does_a_compressed_object()
    {
        string data = $"\"data\":{{\"a\":\"{new string('x', BodyWriter.CompressFrom)}\"}}";

        Assert.Equal($"{Head},{data}}}\n", await ObjectAsync($"{{\"apiVersion\":\"v1\",{data},\"kind\":\"ConfigMap\"}}"));
    }

    [Fact]
    public async Task So_does_an_indented_object() => Assert.Equal("{\n  \"kind\": \"ConfigMap\",\n  \"apiVersion\": \"v1\"\n}\n",
        await ObjectAsync("""{"apiVersion":"v1","kind":"ConfigMap"}""", pretty: true));

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(3000)]
    public async Task A_list_ends_with_a_newline(int items)
    {
        StoredObject[] page = [.. Enumerable.Range(0, items).Select(i => StoredObjects.ConfigMap("default", $"c{i}"))];

        string text = await TextAsync(request => ListResponse.WriteAsync(request, default, new ListPage(page, 5, null, null)));

        Assert.EndsWith("]}\n", text, StringComparison.Ordinal);
    }

    private static Task<string> ObjectAsync(string json, bool pretty = false) => TextAsync(request =>
        ObjectResponse.WriteAsync(request, 200, Encoding.UTF8.GetBytes(json), new ResponseFormat(false, ObjectForm.Full, pretty)));

    private static async Task<string> TextAsync(Func<ApiRequest, ValueTask> respond)
    {
        using var sent = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Headers = { AcceptEncoding = "gzip" } }, Response = { Body = sent } };
        await respond(new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "configmaps", "get"), []));
        await http.Response.BodyWriter.FlushAsync();
        Assert.Equal(sent.Length, http.Response.ContentLength ?? sent.Length);
        sent.Position = 0;
        using var reader = new StreamReader(
            http.Response.Headers.ContentEncoding == "gzip" ? new GZipStream(sent, CompressionMode.Decompress) : sent);
        return await reader.ReadToEndAsync();
    }
}
