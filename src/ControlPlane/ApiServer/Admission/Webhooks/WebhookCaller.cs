using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>Calls webhooks and applies what they decide.</summary>
internal sealed class WebhookCaller(ILogger log)
{
    /// <summary>The characters of a webhook's text in the log.</summary>
    private const int LoggedLength = 1000;

    /// <summary>Prepares the call, which then does not touch the request, so that several can run at once.</summary>
    /// <exception cref="StatusException">400: the webhook does not support dry runs; 429: the user has too many large objects waiting.
    /// </exception>
    public static Func<CancellationToken, Task<AdmissionResponse>> Prepare(WebhookCall call, bool mutates)
    {
        var webhook = call.Webhook;
        if (call.Request.DryRun && webhook.HasSideEffects)
            throw ApiErrors.BadRequest(ApiErrors.WebhookMessage(webhook.Name, "does not support dry run"));
        call.Request.Context.Memory?.Hold(
            Math.Max(ObjectWeight.Of(call.Request.Object?.Json), ObjectWeight.Of(call.Request.OldObject?.Json)));
        var uid = Guid.NewGuid().ToString("D");
        var version = webhook.ReviewVersion ?? AdmissionReviews.Versions[0];
        var review = AdmissionReviews.Write(call.Request, call.Resource, version, uid);
        return cancellationToken => MeasureAsync(call, () => PostAsync(cancellationToken));

        async Task<AdmissionResponse> PostAsync(CancellationToken cancellationToken)
        {
            byte[] answer;
            try
            {
                var posted = webhook.Client.PostAsync(review, webhook.Timeout, cancellationToken);
                await (call.Request.Context.Features.Get<IWebhookWait>()?.WaitAsync(posted) ?? posted);
                answer = await posted;
            }
            catch (WebhookException e)
            {
                throw new WebhookException($"failed to call webhook: {e.Message}", e) { MayBeRefusal = e.MayBeRefusal };
            }

            return await webhook.Client.ParseAsync(answer, () => AdmissionReviews.Read(answer, version, uid, mutates),
                call.Request.Namespace);
        }
    }

    private static async Task<AdmissionResponse> MeasureAsync(WebhookCall call, Func<Task<AdmissionResponse>> post)
    {
        var request = call.Request;
        var (start, rejected) = (request.Metrics?.Now ?? 0, false);
        request.Context.Trace?.BeginWait();
        try
        {
            var response = await post();
            rejected = !response.Allowed;
            return response;
        }
        catch (WebhookException e) when (!IsIgnored(call, e))
        {
            rejected = true;
            throw;
        }
        finally
        {
            request.Context.Trace?.EndWait();
            request.Metrics?.Webhook(call.Webhook.Name, request.Operation, rejected, start);
        }
    }

    private static bool IsIgnored(WebhookCall call, WebhookException failure) => call.Webhook.IgnoresFailures && !failure.MayBeRefusal;

    /// <returns>Null if the webhook failed and that is to be ignored.</returns>
    /// <exception cref="StatusException">500: the webhook failed; and what the webhook refuses with.</exception>
    public async Task<AdmissionResponse?> ConcludeAsync(WebhookCall call, Task<AdmissionResponse> answer)
    {
        AdmissionResponse response;
        try
        {
            response = await answer;
        }
        catch (WebhookException e) when (IsIgnored(call, e))
        {
            AdmissionLog.WebhookIgnored(log, call.Webhook.Name, OneLine(e.Message));
            return null;
        }
        catch (WebhookException e)
        {
            throw ApiErrors.InternalError($"failed calling webhook \"{call.Webhook.Name}\": {e.Message}", e);
        }

        foreach (var warning in response.Warnings?.Take(ApiLimits.WebhookMessages) ?? []) call.Request.Context.AddWarning(warning ?? "");
        if (response.AuditAnnotations is { Count: > 0 } annotations) Annotate(call, annotations.Take(ApiLimits.WebhookMessages));
        return response.Allowed ? response : throw Refusal(call.Webhook.Name, response);
    }

    /// <summary>Without an audit event, all annotations share one log line, so that a webhook cannot flood the log.</summary>
    private void Annotate(WebhookCall call, IEnumerable<KeyValuePair<string, string?>> annotations)
    {
        var a = call.Request;
        if (a.Context.Audit is { } audit)
        {
            foreach (var (key, value) in annotations) audit.Annotate($"{call.Webhook.Name}/{key}", value ?? "");
            return;
        }

        AdmissionLog.WebhookAnnotated(log, call.Webhook.Name, a.Resource.QualifiedResource, a.Namespace, a.ObjectName, a.User.Name,
            OneLine(string.Join(", ", annotations.Select(pair => $"{pair.Key}={pair.Value}"))));
    }

    private static string OneLine(string text)
    {
        var length = Math.Min(text.Length, LoggedLength);
        if (length < text.Length && char.IsHighSurrogate(text[length - 1])) length--; // half a character cannot be encoded
        return JsonEncodedText.Encode(text.AsSpan(0, length), JavaScriptEncoder.UnsafeRelaxedJsonEscaping).ToString();
    }

    private static StatusException Refusal(string name, AdmissionResponse response)
    {
        var status = new Status();
        try
        {
            // As a tree first, which checks size and texts: the record keeps unknown members unread, and they go to the client.
            if (response.Status is { } given && JsonTree.Parse(JsonMarshal.GetRawUtf8Value(given)) is JsonObject checkedStatus)
                status = ApiJson.FromDocument<Status>(checkedStatus);
        }
        catch (JsonException)
        {
            // It is only an explanation.
        }

        var why = status switch
        {
            { Message.Length: > 0 } => $": {status.Message}",
            { Reason.Length: > 0 } => $": {status.Reason}",
            _ => " without explanation",
        };
        return new StatusException(status with
        {
            ApiVersion = "v1",
            Kind = "Status",
            Metadata = new ListMeta(),
            StatusValue = "Failure",
            Code = status.Code is >= 400 and <= 599 ? status.Code : 400,
            Message = ApiErrors.WebhookMessage(name, $"denied the request{why}"),
        });
    }
}
