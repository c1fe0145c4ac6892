using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.CustomResources.Conversion;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>A webhook whose failures are ignored quotes the value that it refuses.</summary>
public sealed class WebhookResponseTests
{
    [Theory]
    [InlineData("""{"response":{"allowed": false,"auditAnnotations":{"\ud83d":""}}}""", true)]
    [InlineData("<html>", false)]
    public void A_malformed_refusal_is_not_ignored(string response, bool isRefusal) => Assert.Equal(isRefusal,
        Assert.Throws<WebhookException>(() => AdmissionReviews.Read(Encoding.UTF8.GetBytes(response), "v1", "", false)).MayBeRefusal);

    [Theory]
    [InlineData("""{"patch":[{}]}""", "json: cannot unmarshal response.patch: it must be a string with the JSON patch encoded in base64")]
    [InlineData("""{"patch":"[{}]"}""", "illegal base64 data in response.patch: it must be a string with the JSON patch encoded in base64")]
    [InlineData("""{"patchType":0}""", "json: cannot unmarshal response.patchType: it must be the string \"JSONPatch\"")]
    [InlineData("""{"warnings":[1]}""", "json: cannot unmarshal response.warnings: it must be an array of strings")]
    [InlineData("""{"auditAnnotations":{"a":1}}""", "response.auditAnnotations: it must be an object whose values are strings")]
    [InlineData("true", "json: cannot unmarshal response: it must be an object")]
    [InlineData("<", "json parse error: invalid character '<' looking for beginning of value")]
    public void An_admission_review_that_cannot_be_decoded_is_explained(string response, string reason) => Assert.EndsWith(reason,
        Assert.Throws<WebhookException>(() => AdmissionReviews.Read(Review(response), "v1", "", true)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"result":"Success"}""", "response.result: it must be an object")]
    [InlineData("""{"result":{"status":200}}""", "response.result.status: it must be a string")]
    [InlineData("""{"result":{"status":"Success"},"convertedObjects":{}}""", "response.convertedObjects: it must be an array of objects")]
    public void A_conversion_review_that_cannot_be_decoded_is_explained(string response, string reason) => Assert.Equal(
        $"json: cannot unmarshal {reason}",
        Assert.Throws<WebhookException>(() => ConversionReviews.Read(Review(response), "v1beta1", "")).Message);

    [Theory]
    [InlineData("{}", true, true)]
    [InlineData("[{", true, true)]
    [InlineData("{}", false, false)]
    [InlineData("[{}]", true, false)]
    public void A_patch_that_cannot_be_decoded_is_a_failure_of_the_call(string patch, bool isAllowed, bool fails)
    {
        byte[] review = Encoding.UTF8.GetBytes(
            $$$"""{"response":{"allowed":{{{(isAllowed ? "true" : "false")}}},"patch":"{{{Convert.ToBase64String(Encoding.UTF8.GetBytes(patch))}}}"}}""");
        Assert.Equal(fails, Record.Exception(() => AdmissionReviews.Read(review, "v1beta1", "", mutates: true)) is WebhookException);
    }

    [Theory]
    [InlineData(600_000, 1, 1, 200, 400)]
    [InlineData(1, 1, 100, 200, 400)]
    [InlineData(1000, 600, 1, 200, 500)]
    [InlineData(1000, 600, 1, 502, null)]
    public async Task A_user_cannot_make_a_refusal_count_as_a_failure(int length, int quotes, int depth, int status, int? expected)
    {
        var objects = new InMemoryObjects().With("", "namespaces", """{"metadata":{"name":"default"}}""");
        await using var hook = await FakeWebhook.StartAsync(objects, (http, review) =>
        {
            var quoted = string.Join(',', Enumerable.Repeat(review["request"]!["object"]!["data"]!["k"]!.ToJsonString(), quotes));
            http.Response.StatusCode = status;
            return http.Response.WriteAsync($$"""
                {"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"{{review["request"]!["uid"]}}"},
                 "request":{{new string('[', depth)}}{{quoted}}{{new string(']', depth)}} }
                """);
        });
        objects.With("admissionregistration.k8s.io", "validatingwebhookconfigurations", $$"""
            {"metadata":{"name":"a"},"webhooks":[{"name":"hook.example.com","clientConfig":{{hook.Client}},"failurePolicy":"Ignore",
             "rules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["configmaps"]}],
             "timeoutSeconds":30,"sideEffects":"None","admissionReviewVersions":["v1"]}]}
            """);
        var write = Requests.Write(objects, "configmaps",
            new JsonObject { ["data"] = new JsonObject { ["k"] = new string('<', length) } }.ToJsonString());
        var webhooks = new ValidatingWebhooks(objects, new RbacAuthorizer(objects), () => new ResourceMap(ResourceTable.All),
            FakeWebhook.Clients(objects), NullLogger.Instance);

        var error = await Record.ExceptionAsync(() => webhooks.ValidateAsync(write, default).AsTask());

        Assert.Equal(expected, error is null ? (int?)null : Assert.IsType<StatusException>(error).Code);
    }

    private static byte[] Review(string response) => Encoding.UTF8.GetBytes($$"""{"response":{{response}} }""");
}
