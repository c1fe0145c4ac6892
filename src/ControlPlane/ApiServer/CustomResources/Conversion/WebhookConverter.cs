using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.CustomResources.Conversion;

/// <summary>Lets the webhook of a definition convert its objects.</summary>
/// <param name="kind">Of the objects.</param>
/// <param name="reviewVersions">The versions of ConversionReview that the webhook takes.</param>
internal sealed class WebhookConverter(string kind, string storedVersion, IReadOnlyList<string> reviewVersions, WebhookClient client)
    : IVersionConverter
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly string _reviewVersion =
        reviewVersions.FirstOrDefault(v => ConversionReviews.Versions.Contains(v)) ?? ConversionReviews.Versions[0];

    public string StoredVersion => storedVersion;

    public bool TakesTurns { get; init; } = true;

    public async Task<IReadOnlyList<JsonObject>> ConvertAsync(IReadOnlyList<JsonObject> objects, string apiVersion,
        CancellationToken cancellationToken)
    {
        JsonObject[] result = [.. objects];
        List<int> batch = [.. Enumerable.Range(0, result.Length).Where(i => (string?)result[i]["apiVersion"] != apiVersion)];
        if (batch.Count > 0)
            await ConvertAsync(result, batch, apiVersion, cancellationToken);
        return result;
    }

    /// <param name="batch">Which of the objects to convert.</param>
    private async Task ConvertAsync(JsonObject[] objects, List<int> batch, string apiVersion, CancellationToken cancellationToken)
    {
        var from = (string?)objects[batch[0]]["apiVersion"];
        string ns = new Objects.ApiObject(objects[batch[0]]).Metadata.Namespace;
        string uid = Guid.NewGuid().ToString("D");
        try
        {
            byte[] review = ConversionReviews.Write(batch.Select(i => objects[i]), apiVersion, _reviewVersion, uid);
            byte[] answer = await client.PostAsync(review, Timeout, cancellationToken);
            foreach (var (i, converted) in batch.Zip(await client.ParseAsync(answer, () => Read(answer), ns)))
                objects[i] = converted;
        }
        catch (WebhookException e)
        {
            throw Failure($"conversion webhook for {from}, Kind={kind} failed: {e.Message}", e);
        }

        JsonObject[] Read(byte[] answer)
        {
            JsonElement converted = ConversionReviews.Read(answer, _reviewVersion, uid);
            if (converted.GetArrayLength() is var count && count != batch.Count)
                throw Failure($"conversion webhook for {from}, Kind={kind} returned {count} objects, expected {batch.Count}");
            return [.. converted.EnumerateArray().Select((obj, i) => Accept(obj, objects[batch[i]], apiVersion, i))];
        }
    }

    private JsonObject Accept(JsonElement converted, JsonObject original, string apiVersion, int index)
    {
        try
        {
            return ConversionReviews.Accept(converted, original, apiVersion);
        }
        catch (WebhookException e)
        {
            throw Failure($"conversion webhook for {(string?)original["apiVersion"]}, Kind={kind} returned invalid converted object "
                + $"at index {index}: {e.Message}", e);
        }
    }

    private static StatusException Failure(string message, Exception? inner = null) => new(
        new Status
        {
            ApiVersion = "v1",
            Kind = "Status",
            Metadata = new ListMeta(),
            StatusValue = "Failure",
            Message = message,
            Code = 500,
        },
        inner);
}
