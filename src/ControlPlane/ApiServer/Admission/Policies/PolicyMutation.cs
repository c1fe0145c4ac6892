using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Changes the object of a request as a mutating policy says. The policy sees it in the version that its rules name.</summary>
internal sealed class PolicyMutation(AdmissionAttributes a, BoundPolicy policy, PolicyAuthorizer authorizer)
{
    private readonly SchemaNode _schema = ObjectChange.SchemaOf(a, policy.Resource);
    private readonly JsonObject _request = AdmissionRequest.Of(a, policy.Resource);
    private readonly PolicyBudget _budget = new();
    private bool _mustRefuse;
    private string? _error = policy.Error;

    /// <summary>The request in the policy's version, until the object changes. Users may be able to create any number of parameters.
    /// </summary>
    private Task<AdmissionAttributes?>? _seen;

    /// <summary>Why the request must be refused, or null. A mutation that fails changes nothing.</summary>
    public string? Refusal => !policy.IgnoresErrors || MustRefuse ? _error : null;

    /// <summary>A mutation has exceeded a limit, or its result is not an object of the kind. A user can cause both, so the failure policy
    /// must not ignore them.</summary>
    private bool MustRefuse => _mustRefuse || _budget.ExceededOwnLimit;

    /// <summary>Applies all mutations of the policy, one after the other. Each sees what the one before has changed.</summary>
    /// <returns>Whether the object has changed; null if the policy is not for it.</returns>
    public async ValueTask<bool?> ApplyAsync(JsonObject? parameters, CancellationToken cancellationToken)
    {
        if (Refusal is not null) return null;
        if (await (_seen ??= policy.ConvertAsync(a, cancellationToken).AsTask()) is not { } seen) return null;
        var (matches, error) = await PolicyEvaluation.MatchAsync(policy.Compiled, Scope());
        if (error is not null) Fail(error);
        if (!matches) return null;
        var hasChanged = false;
        foreach (var mutation in policy.Compiled.Mutations)
        {
            try
            {
                var value = await Scope().EvaluateAsync(mutation);
                hasChanged |= ExpensiveExpressions.Run(a.Context, seen.Object!.Json.Length, () => Apply(seen, value));
            }
            catch (Exception e) when (e is FormatException or PatchException or StatusException { Code: < 500 and not 429 })
            {
                Fail(e.Message);
                _mustRefuse |= e is PatchException { IsTooLarge: true } or StatusException { Code: 413 };
            }
        }

        if (!hasChanged || ReferenceEquals(seen, a)) return hasChanged;
        _seen = null;
        var converted =
            await VersionConversion.ConvertAsync(seen.Object!, policy.Resource, a.Resource, cancellationToken, a.Context.Memory);
        return ObjectChange.Set(a, converted, a.Resource.Schema);

        PolicyScope Scope() => new(policy.Compiled, seen, authorizer, _request, policy.Namespace, parameters, _budget);
    }

    /// <summary>Keeps the first error, or the last one if the policy ignores ordinary errors.</summary>
    private void Fail(string error) => _error = policy.IgnoresErrors ? error : _error ?? error;

    private bool Apply(AdmissionAttributes seen, in CelValue value)
    {
        if (value.IsError) throw new FormatException(value.Error);
        // The whole object is copied and decoded for each mutation and parameter, and users may be able to create any number of parameters.
        _budget.Left -= seen.Object!.Json.Length / 2;
        JsonObject? changed;
        if (value.Kind == CelKind.List)
        {
            changed = Patch(seen.Object.Document, value);
        }
        else
        {
            var fields = DocumentWriter.Write(value) as JsonObject ?? throw new FormatException($"{value} is not an object");
            changed = FieldOverlay.Apply(seen.Object.Document, BodyDecoder.Decode(fields, _schema, FieldValidation.Strict), _schema);
        }

        return changed is not null && ObjectChange.Set(seen, Decode(seen.Object, changed), _schema, policy.Resource);
    }

    /// <summary>As in Kubernetes, unknown fields are pruned from a custom resource.</summary>
    private ApiObject Decode(ApiObject seen, JsonObject changed)
    {
        try
        {
            var validation = _schema.IsStructural ? FieldValidation.Ignore : FieldValidation.Strict;
            return ObjectChange.Decode(a, policy.Resource, seen, changed, validation);
        }
        catch (StatusException)
        {
            _mustRefuse = true;
            throw;
        }
    }

    /// <summary>Null if a test operation says that the patch is not for this object.</summary>
    private static JsonObject? Patch(JsonObject document, in CelValue operations)
    {
        if (operations.AsList.Count > ApiLimits.PatchOperations)
            throw ApiErrors.RequestEntityTooLarge($"a JSON patch can have at most {ApiLimits.PatchOperations} operations");
        var (patch, writer) = (new JsonArray(), new DocumentWriter());
        foreach (var operation in operations.AsList.ToArray())
        {
            if (operation.Kind != CelKind.Map || operation.AsMap.IsLazy) throw new FormatException($"{operation} is not a JSONPatch");
            var members = new JsonObject();
            foreach (var name in operation.AsMap.Keys(budget: null))
            {
                if (operation.AsMap.TryGet(name, out var value)) members[name.ToString()] = writer.Add(value);
            }

            patch.Add((JsonNode)members);
        }

        try
        {
            return JsonPatch.Apply(document, patch);
        }
        catch (PatchException e) when (e.IsFailedTest)
        {
            return null;
        }
    }
}
