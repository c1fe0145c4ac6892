using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The errors that the validation of one value has found within its budget.</summary>
internal sealed class SchemaErrors
{
    private const int StepsPerError = 10;
    private const string TooMany = "the schema has too many rules for an object of this size";

    private readonly SchemaBudget _budget;
    private readonly SchemaErrors _first;
    private List<FieldError>? _found;
    private bool _hasEnded;

    public SchemaErrors(SchemaBudget? budget = null) => (_budget, _first) = (budget ?? new SchemaBudget(), this);

    private SchemaErrors(SchemaErrors first) => (_budget, _first) = (first._budget, first);

    public IReadOnlyList<FieldError> Found => _found ?? (IReadOnlyList<FieldError>)[];

    public long StepsLeft => _budget.Left;

    public void Add(FieldError error)
    {
        (_found ??= []).Add(error);
        Spend(StepsPerError + error.Detail.Length); // a detail can repeat a part of the schema
    }

    /// <summary>Errors that do not count by themselves: of alternatives, one has to fit. They share the budget.</summary>
    public SchemaErrors Aside() => new(_first);

    /// <returns>False if the value has taken too many steps. That is an error, and nothing else is checked.</returns>
    public bool Spend(long steps)
    {
        if (_budget.Spend(steps)) return true;
        if (!_first._hasEnded) (_first._found ??= []).Add(FieldError.Forbidden(FieldPath.Root, TooMany));
        _first._hasEnded = true;
        return false;
    }
}
