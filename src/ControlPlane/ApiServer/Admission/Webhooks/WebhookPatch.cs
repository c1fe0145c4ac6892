using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>Applies the patch of a webhook.</summary>
internal static class WebhookPatch
{
    /// <summary>The maximum weight of the patched object. A <c>copy</c> operation can grow it to any size.</summary>
    public static long MaxWeight(ApiObject? obj, ReadOnlySpan<byte> patch) =>
        MayCopy(patch)
            ? ObjectWeight.Of(ApiLimits.ObjectBytes, values: 0)
            : ObjectWeight.Of((obj?.Json.Length ?? 0) + patch.Length, ObjectWeight.ValuesIn(obj?.Json) + ObjectWeight.ValuesIn(patch));

    /// <returns>Whether the object has changed.</returns>
    /// <exception cref="StatusException">400, 413 or 422: the patch is not valid; 500: there is nothing that it may change.</exception>
    public static async ValueTask<bool> ApplyAsync(WebhookCall call, byte[] patch, AdmissionAttributes a,
        CancellationToken cancellationToken)
    {
        if (patch.AsSpan().Trim(" \n"u8) is var text && (text.SequenceEqual("[]"u8) || text.SequenceEqual("null"u8))) return false;
        if (a.Object is null || call.Request.Object is null || a.Operation == AdmissionOperation.Connect)
            throw ApiErrors.InternalError(
                ApiErrors.WebhookMessage(call.Webhook.Name, "attempted to modify the object, which is not supported for this operation"));
        var schema = ObjectChange.SchemaOf(a, call.Resource);
        var obj = call.Request.Object;
        var patched = await call.Webhook.Client.ParseAsync(MaxWeight(obj, patch), () => ObjectChange.Decode(a, call.Resource, obj,
            PatchBody.Parse(PatchMediaTypes.Json, patch).Apply(obj.Document, schema), FieldValidation.Ignore), a.Namespace);
        if (!ReferenceEquals(call.Request, a))
            patched = await VersionConversion.ConvertAsync(patched, call.Resource, a.Resource, cancellationToken, a.Context.Memory);
        return ObjectChange.Set(a, patched, schema);
    }

    private static bool MayCopy(ReadOnlySpan<byte> patch)
    {
        var reader = new Utf8JsonReader(patch, ApiJson.Reading);
        try
        {
            while (!patch.IsEmpty && reader.Read())
            {
                if (reader is { CurrentDepth: 2, TokenType: JsonTokenType.PropertyName } && reader.ValueTextEquals("op"u8)
                    && reader.Read() && reader.ValueTextEquals("copy"u8))
                    return true;
            }
            return false;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return true; // assume the worst; applying the patch reports the error
        }
    }
}
