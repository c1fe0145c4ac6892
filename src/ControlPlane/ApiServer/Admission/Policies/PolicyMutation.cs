using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Changes the object of a request as mutating policies say.</summary>
internal sealed class PolicyMutation(AdmissionAttributes a, PolicyAuthorizer authorizer, JsonObject request, JsonObject? space)
{
    private readonly SchemaNode _schema = a.Resource.Subresource(a.Subresource)?.Type.Schema ?? a.Resource.Schema;

    /// <summary>Applies all mutations of a policy, one after the other. Each sees what the one before has changed.</summary>
    /// <param name="errors">Gets the mutations that failed. They change nothing.</param>
    /// <returns>Whether the object has changed; null if the policy is not for it.</returns>
    public async ValueTask<bool?> ApplyAsync(CompiledPolicy policy, JsonObject? parameters, PolicyBudget budget, List<string> errors)
    {
        var (matches, error) = await PolicyEvaluation.MatchAsync(policy, Scope());
        if (error is not null) errors.Add(error);
        if (!matches) return null;
        var hasChanged = false;
        foreach (var mutation in policy.Mutations)
        {
            try
            {
                hasChanged |= Apply(await Scope().EvaluateAsync(mutation));
            }
            catch (Exception e) when (e is FormatException or PatchException || (e is StatusException status && status.Code < 500))
            {
                errors.Add(e.Message);
            }
        }

        return hasChanged;

        PolicyScope Scope() => new(policy, a, authorizer, request, space, parameters, budget);
    }

    private bool Apply(in CelValue value)
    {
        if (value.IsError) throw new FormatException(value.Error);
        JsonObject? changed;
        if (value.Kind == CelKind.List)
        {
            changed = Patch(value);
        }
        else
        {
            var fields = DocumentWriter.Write(value) as JsonObject ?? throw new FormatException($"{value} is not an object");
            changed = FieldOverlay.Apply(a.Object!.Document, BodyDecoder.Decode(fields, _schema, FieldValidation.Strict), _schema);
        }

        return changed is not null
            && ObjectChange.Set(a, new ApiObject(BodyDecoder.Decode(changed, _schema, FieldValidation.Strict)), _schema);
    }

    /// <summary>Null if a test operation says that the patch is not for this object.</summary>
    private JsonObject? Patch(in CelValue operations)
    {
        if (operations.AsList.Count > ApiLimits.PatchOperations)
            throw new FormatException($"a JSON patch can have at most {ApiLimits.PatchOperations} operations");
        var (patch, writer) = (new JsonArray(), new DocumentWriter());
        foreach (var operation in operations.AsList.ToArray())
        {
            if (operation.Kind != CelKind.Map) throw new FormatException($"{operation} is not a JSONPatch");
            var members = new JsonObject();
            foreach (var name in operation.AsMap.Keys)
            {
                if (operation.AsMap.TryGet(name, out var value)) members[name.ToString()] = writer.Add(value);
            }

            patch.Add(members);
        }

        try
        {
            return JsonPatch.Apply(a.Object!.Document, patch);
        }
        catch (PatchException e) when (e.IsFailedTest)
        {
            return null;
        }
    }
}
